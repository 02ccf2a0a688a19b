/**
 * State machines whose commands, queries, replies and rows are Java records, with a client and a tester for them. Begin
 * with {@link io.ukehi.typed.TypedMachine}.
 */
package io.ukehi.typed;

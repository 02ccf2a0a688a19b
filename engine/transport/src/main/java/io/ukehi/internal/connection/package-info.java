/** Carries messages of any length between a client and a member, in little memory. It knows nothing of Aeron. */
package io.ukehi.internal.connection;

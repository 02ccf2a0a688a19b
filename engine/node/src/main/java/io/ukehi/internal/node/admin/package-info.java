/** Carries out operators' requests, such as changes of the members and of the state machine version. */
package io.ukehi.internal.node.admin;

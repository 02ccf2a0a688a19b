/** Accepts a member's TCP connections, within limits that no caller can exceed. */
package io.ukehi.internal.tcp;

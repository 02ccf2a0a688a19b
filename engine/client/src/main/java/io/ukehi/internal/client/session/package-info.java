/** Keeps the session, and sends its commands until each has ended. */
package io.ukehi.internal.client.session;

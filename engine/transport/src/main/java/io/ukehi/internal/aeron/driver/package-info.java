/** Launches a media driver in this process, and runs it. */
package io.ukehi.internal.aeron.driver;

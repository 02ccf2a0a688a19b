/** Launches a media driver in this process, runs it, and tests its security first. */
package io.ukehi.internal.aeron.driver;

/** Seals and opens the datagrams of a media driver. */
package io.ukehi.internal.aeron.encryption;

/** The limits, layouts and types of entries that clients, members and logs share beyond the SBE schemas. */
package io.ukehi.internal.protocol;

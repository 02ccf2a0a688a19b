/** The limits and layouts that clients and members share beyond the SBE schemas. */
package io.ukehi.internal.protocol;

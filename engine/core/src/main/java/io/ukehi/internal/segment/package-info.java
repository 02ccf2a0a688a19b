/** The bytes of the log's segment files, in the present and the older formats, and scans that read them. */
package io.ukehi.internal.segment;

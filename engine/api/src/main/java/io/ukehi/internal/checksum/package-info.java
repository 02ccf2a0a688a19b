/** The checksum of files and frames (CRC32C), and the hash of states and keys (XXH64), on Agrona buffers. */
package io.ukehi.internal.checksum;

/** Opens what a node holds: its data directory, its archive, its security, and its links to peers and clients. */
package io.ukehi.internal.node.resources;

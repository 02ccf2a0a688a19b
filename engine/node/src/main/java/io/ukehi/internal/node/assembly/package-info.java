/** Puts a node together: opens and closes its parts, shows them to the HTTP endpoint, and warms them up. */
package io.ukehi.internal.node.assembly;

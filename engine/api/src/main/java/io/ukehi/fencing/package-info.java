/**
 * Fencing tokens, the class that issues them, and guards that refuse stale tokens. A protected resource can use them
 * without a node. They use the JDK and one internal class of the engine, and no other library.
 */
package io.ukehi.fencing;

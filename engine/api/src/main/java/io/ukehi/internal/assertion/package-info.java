/** Checks that stay on in production, and marks by which the simulator proves that it has reached rare branches. */
package io.ukehi.internal.assertion;

/**
 * What the parts of a node share: their settings, the budget of memory, and the way to those members of {@code
 * io.ukehi.node} that are no API. The parts are the packages below this one.
 */
package io.ukehi.internal.node;

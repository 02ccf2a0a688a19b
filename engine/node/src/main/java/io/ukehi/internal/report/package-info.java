/** Counts a member's errors, and keeps its newest events for an operator. */
package io.ukehi.internal.report;

/**
 * The HTTP endpoint of a member: requests, limits and formats. It knows the member only through the interface
 * {@code ServedMember}.
 */
package io.ukehi.internal.http;

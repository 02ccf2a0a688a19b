/** The HTTP endpoint of a member: requests, limits and formats. It knows the member only through a port. */
package io.ukehi.internal.http;

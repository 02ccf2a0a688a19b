/** Opens, numbers and limits streams, and checks the beginning of each message. */
package io.ukehi.internal.aeron.stream;

/** What the packages below share: the settings of a media driver, its need of memory, and its failure. */
package io.ukehi.internal.aeron;

/** The commands that read and write the key-value store, such as {@code ukehi put}. */
package io.ukehi.internal.cli.kv;

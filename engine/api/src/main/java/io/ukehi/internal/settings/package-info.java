/** Declares settings, and reads their values from programs, properties, the environment and files. */
package io.ukehi.internal.settings;

/**
 * Delivers the commands that a cluster applies to other programs: {@link io.ukehi.tap.LogSubscriber}, for read models,
 * caches and audits.
 */
package io.ukehi.tap;

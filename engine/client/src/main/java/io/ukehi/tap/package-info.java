/**
 * Delivers the commands that a cluster applies to other programs: {@link io.ukehi.tap.LogSubscriber}, for read models,
 * caches and audits. A {@link io.ukehi.tap.MirrorListener} also gets timers and sessions.
 */
package io.ukehi.tap;

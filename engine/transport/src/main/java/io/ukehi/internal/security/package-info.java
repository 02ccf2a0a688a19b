/**
 * Certificates, and the keys with which processes seal their datagrams. A process is a media driver with what runs on
 * it. Nothing here is loaded while security is off.
 */
package io.ukehi.internal.security;

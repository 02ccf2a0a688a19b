/** The settings of a member's log, and the errors that the log reports. */
package io.ukehi.log;

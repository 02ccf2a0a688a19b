/** Settings of a member's log, and the errors that it ends with. */
package io.ukehi.log;

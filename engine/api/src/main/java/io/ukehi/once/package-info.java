/** Request keys and named senders, with which a command is applied once even if the process that sends it dies. */
package io.ukehi.once;

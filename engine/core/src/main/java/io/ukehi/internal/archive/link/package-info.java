/** What a replica and its archiver know of each other. The archiver lies in a module above this one. */
package io.ukehi.internal.archive.link;

/** Runs a node in a program with Spring Boot. */
package io.ukehi.spring;

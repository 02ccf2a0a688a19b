/** {@code ukehi bench survey}, which times each feature through each interface, beside its floor. */
package io.ukehi.benchmarks.survey;

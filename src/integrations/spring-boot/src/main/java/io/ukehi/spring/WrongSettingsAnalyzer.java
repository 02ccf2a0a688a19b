package io.ukehi.spring;

import io.ukehi.client.ClientConfigurationException;
import io.ukehi.node.ConfigurationException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.FailureAnalyzer;
import org.springframework.core.NestedExceptionUtils;

/** Makes Spring Boot print the wrong settings that have stopped the start, in place of a stack trace. */
final class WrongSettingsAnalyzer implements FailureAnalyzer
{
    @Override
    public FailureAnalysis analyze(final Throwable failure)
    {
        final Throwable cause = NestedExceptionUtils.getMostSpecificCause(failure);
        return cause instanceof ConfigurationException || cause instanceof ClientConfigurationException ?
            new FailureAnalysis(cause.getMessage(),
                "Correct the settings in application.yml, on the command line or in the environment.", cause) : null;
    }
}

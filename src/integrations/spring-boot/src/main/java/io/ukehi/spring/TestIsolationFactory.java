package io.ukehi.spring;

import java.util.List;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;

/**
 * Adds a {@link TestIsolation} to each context of Spring's test framework. Only that framework loads this class, so no
 * setting, profile or jar on the class path can move the data of a running service into a temporary directory.
 */
final class TestIsolationFactory implements ContextCustomizerFactory
{
    @Override
    public ContextCustomizer createContextCustomizer(
        final Class<?> testClass, final List<ContextConfigurationAttributes> attributes)
    {
        return new Customizer();
    }

    /** All instances are equal, so that tests still share their contexts. */
    private record Customizer() implements ContextCustomizer
    {
        @Override
        public void customizeContext(final ConfigurableApplicationContext context, final MergedContextConfiguration of)
        {
            if (context.getBeanFactory() instanceof final BeanDefinitionRegistry registry)
            {
                registry.registerBeanDefinition("ukehiTestIsolation", new RootBeanDefinition(TestIsolation.class));
            }
        }
    }
}

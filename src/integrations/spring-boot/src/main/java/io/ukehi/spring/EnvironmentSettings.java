package io.ukehi.spring;

import io.ukehi.client.ClientContext;
import io.ukehi.node.NodeContext;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.PropertySourcesPlaceholdersResolver;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.Environment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

/**
 * Finds Ukehi's settings in Spring's environment. Names match regardless of case and separators, so {@code member-id}
 * and {@code member.id} are the same setting. The first source that has a setting in any spelling wins.
 * <p>
 * The starter has no class of properties, so each new setting works at once, with the node's checks and messages. The
 * price is that an IDE does not complete the keys.
 */
final class EnvironmentSettings
{
    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("ukehi");
    private static final Set<String> CAN_BE_OFF =
        Set.of(NodeContext.HTTP_ENDPOINT_PROP_NAME, NodeContext.SECURITY_DIR_PROP_NAME);

    private EnvironmentSettings()
    {
    }

    /** The values by Ukehi's names. Unknown names are kept, so that the contexts refuse them. */
    static Map<String, String> of(final Environment environment)
    {
        return of(environment, sourceName -> true);
    }

    /** Only the values of the sources with certain names. */
    static Map<String, String> of(final Environment environment, final Predicate<String> isWanted)
    {
        final Map<String, String> known = new HashMap<>();
        NodeContext.settingNames().forEach(name -> known.put(letters(name), name));
        ClientContext.settingNames().forEach(name -> known.put(letters(name), name));

        final Map<String, String> values = new HashMap<>();
        for (final ConfigurationPropertySource source : ConfigurationPropertySources.get(environment))
        {
            if (!isWanted.test(source.getUnderlyingSource() instanceof final PropertySource<?> of ? of.getName() : ""))
            {
                continue;
            }
            final Binder binder = new Binder(List.of(source), new PropertySourcesPlaceholdersResolver(environment));
            for (final ConfigurationPropertyName name : namesIn(source, known.values()))
            {
                final String setting = known.get(letters(name.toString()));
                if (null != setting)
                {
                    values.computeIfAbsent(setting, key -> textOf(setting, name, source, binder));
                }
                else if (!isShared(source))
                {
                    values.putIfAbsent(name.toString(), "");
                }
            }
        }
        return values;
    }

    private static String textOf(
        final String setting,
        final ConfigurationPropertyName name,
        final ConfigurationPropertySource source,
        final Binder binder)
    {
        final ConfigurationProperty single = source.getConfigurationProperty(name);
        if (null == single)
        {
            return binder.bind(name, Bindable.listOf(String.class)).map(list -> String.join(",", list)).orElse(null);
        }
        // YAML reads "off" as the Boolean false. A template may produce the text "false" where a value is missing.
        if (Boolean.FALSE.equals(single.getValue()) && CAN_BE_OFF.contains(setting))
        {
            return "off";
        }
        // A single value is not bound as a list, which would drop the blanks after its commas.
        return binder.bind(name, Bindable.of(String.class)).orElse(null);
    }

    /** The names without the indexes of lists. A source that cannot list its names is asked for the known ones. */
    private static List<ConfigurationPropertyName> namesIn(
        final ConfigurationPropertySource source, final Collection<String> known)
    {
        return source instanceof final IterableConfigurationPropertySource names ?
            names.stream().filter(PREFIX::isAncestorOf)
                .map(name -> name.isNumericIndex(name.getNumberOfElements() - 1) ? name.getParent() : name).toList() :
            known.stream().map(ConfigurationPropertyName::of).toList();
    }

    /**
     * Others write into the environment too: Kubernetes adds UKEHI_PORT for a service of that name. The node itself
     * warns of unknown system properties.
     */
    private static boolean isShared(final ConfigurationPropertySource source)
    {
        return source.getUnderlyingSource() instanceof final PropertySource<?> underlying &&
            (underlying instanceof SystemEnvironmentPropertySource ||
            StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME.equals(underlying.getName()));
    }

    private static String letters(final String name)
    {
        return name.toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
    }
}

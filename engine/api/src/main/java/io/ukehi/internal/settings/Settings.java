package io.ukehi.internal.settings;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.agrona.BitUtil;

/**
 * The values of settings. A value comes from the program, or else from a system property, the environment or the
 * default. Invalid values are collected, so that one message can report them all.
 */
public final class Settings
{
    private static final ThreadLocal<Boolean> IGNORES_MACHINE = new ThreadLocal<>();

    private final SettingList declared;
    /** Keyed by identity, because the first hash of a record would add 10 ms to each run of the command line. */
    private final Map<Setting<?>, Object> values = new IdentityHashMap<>();
    private final Map<Setting<?>, String> unreadable = new IdentityHashMap<>();
    private final Set<String> unknownNames = new TreeSet<>();
    private final Set<String> unknownVariables = new TreeSet<>();

    /**
     * Reads system properties first.
     *
     * @param environment what to look into where there is no property: {@link System#getenv()}.
     */
    public Settings(final SettingList declared, final Map<String, String> environment)
    {
        checkJvm();
        this.declared = declared;
        for (final Setting<?> setting : declared)
        {
            final String name = setting.property();
            final String text = System.getProperty(name, environment.get(environmentName(name)));
            if (null != text && null == IGNORES_MACHINE.get())
            {
                read(setting, text.trim());
            }
        }
        for (final String variable : environment.keySet())
        {
            if (null == IGNORES_MACHINE.get() && declared.isUnknownVariable(variable))
            {
                unknownVariables.add(variable);
            }
        }
    }

    /** A warning for each variable of the environment that begins like these settings, and has no effect. */
    public List<String> ignoredVariables()
    {
        final List<String> warnings = new ArrayList<>();
        for (final String variable : unknownVariables)
        {
            final Setting<?> nearest = declared.nearestTo(variable);
            // Spring Boot reads UKEHI_DATADIR as ukehi.data-dir, and passes it on.
            if (!isSet(nearest) || !SettingList.hasSameLetters(variable, nearest.property()))
            {
                warnings.add("Ukehi ignores the environment variable " + variable + SettingList.UNKNOWN +
                    "; the nearest is " + environmentName(nearest.property()));
            }
        }
        return warnings;
    }

    /** Makes a context that ignores the system properties and the environment, which may be those of a real member. */
    public static <T> T withDefaults(final Supplier<T> constructor)
    {
        IGNORES_MACHINE.set(Boolean.TRUE);
        try
        {
            return constructor.get();
        }
        finally
        {
            IGNORES_MACHINE.remove();
        }
    }

    /** Without this check Agrona fails with a bare error. Every node and every client begins with its settings. */
    public static void checkJvm()
    {
        final Module agrona = BitUtil.class.getModule();
        if (!Object.class.getModule().isExported("jdk.internal.misc", agrona))
        {
            throw new IllegalStateException("Agrona's buffers need an option of the JVM. Start it with " +
                "--add-opens=java.base/jdk.internal.misc=" + (agrona.isNamed() ? agrona.getName() : "ALL-UNNAMED"));
        }
    }

    /** Name of the environment variable of a property: {@code ukehi.group.id} is UKEHI_GROUP_ID. */
    public static String environmentName(final String property)
    {
        return property.replace('.', '_').toUpperCase(Locale.ROOT);
    }

    /**
     * Sets the values of a map for the program. Names that do not begin like these settings are left to others, and
     * null leaves a setting as it is. A collection stands for its elements, separated by commas.
     */
    public void setAll(final Map<?, ?> given)
    {
        final Map<Object, Object> all = new HashMap<>(given);
        if (given instanceof final Properties properties)
        {
            // The map has no entries for the defaults.
            properties.stringPropertyNames().forEach(name -> all.putIfAbsent(name, properties.getProperty(name)));
        }
        checkNames(all.keySet().stream().map(String::valueOf).filter(declared::covers).toList());
        for (final Setting<?> setting : declared)
        {
            final Object value = all.get(setting.property());
            if (null != value)
            {
                unreadable.remove(setting);
                read(setting, value instanceof final Collection<?> parts ?
                    parts.stream().map(String::valueOf).collect(Collectors.joining(",")) : value.toString().trim());
            }
        }
    }

    /** Each of these names that no setting has becomes one of the {@link #problems()}. */
    public void checkNames(final Collection<String> names)
    {
        unknownNames.addAll(names);
        declared.names().forEach(unknownNames::remove);
    }

    private void read(final Setting<?> setting, final String text)
    {
        try
        {
            values.put(setting, setting.reader().apply(text));
        }
        catch (final IllegalArgumentException ignore)
        {
            unreadable.put(setting, text);
        }
    }

    /** Whether the value is not the default. */
    public boolean isSet(final Setting<?> setting)
    {
        return null != values.get(setting);
    }

    @SuppressWarnings("unchecked")
    public <T> T get(final Setting<T> setting)
    {
        return (T)values.getOrDefault(setting, setting.fallback());
    }

    /** A number whose range is that of an int. */
    public int intOf(final Setting<Long> setting)
    {
        return get(setting).intValue();
    }

    /** Sets a value for the program. It replaces that of the property, even if that is unreadable. */
    public <T> void set(final Setting<T> setting, final T value)
    {
        values.put(setting, value);
        unreadable.remove(setting);
    }

    /** Replaces all values by those of other settings with the same declarations. */
    public void copyFrom(final Settings other)
    {
        values.clear();
        values.putAll(other.values);
        unreadable.clear();
        unreadable.putAll(other.unreadable);
        unknownNames.clear();
        unknownNames.addAll(other.unknownNames);
        unknownVariables.clear();
        unknownVariables.addAll(other.unknownVariables);
    }

    /** Adds an error if an object is missing that only a program can give. */
    public static void checkGiven(final Object object, final String name, final List<String> problems)
    {
        if (null == object)
        {
            problems.add(name + " = null: must be set by the program");
        }
    }

    /** Checks each value by itself, and returns the errors as a new list to which the caller may add. */
    public List<String> problems()
    {
        final List<String> problems = new ArrayList<>();
        declared.forEach(setting -> checkRange(setting, problems));
        unknownNames.forEach(name -> problems.add(declared.describeUnknown(name)));
        return problems;
    }

    private <T> void checkRange(final Setting<T> setting, final List<String> problems)
    {
        check(!unreadable.containsKey(setting) && setting.isRight().test(get(setting)),
            setting, setting.values(), problems);
    }

    /** Adds an error if a rule about this setting does not hold, unless the setting has one already. */
    public <T> void check(
        final boolean holds, final Setting<T> setting, final String right, final List<String> problems)
    {
        final String start = setting.property() + " = ";
        if (!holds && problems.stream().noneMatch(problem -> problem.startsWith(start)))
        {
            final String text = unreadable.get(setting);
            problems.add(start + (null == text ? setting.printer().apply(get(setting)) : "'" + text + "'") +
                ": must be " + right + (null == text ? "" : TypedText.adviceOnLocale(text)));
        }
    }
}

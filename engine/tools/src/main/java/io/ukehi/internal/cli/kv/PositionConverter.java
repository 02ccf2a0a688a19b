package io.ukehi.internal.cli.kv;

import io.ukehi.push.Position;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a position, or a plain index. */
final class PositionConverter implements ITypeConverter<Position>
{
    @Override
    public Position convert(final String text)
    {
        try
        {
            return Position.parse(text);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new TypeConversionException(ex.getMessage());
        }
    }
}

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/** Writes the manual's page with the fields of all messages, from the SBE schemas. Run by {@code mvnw site}. */
public final class MessageTables
{
    private static final int HEADER_LENGTH = 8;

    private final StringBuilder page = new StringBuilder("# Messages\n\nOffsets count from the start of a message, " +
        "or of a record. A field is absent before its version. See [the protocol](protocol.md).\n");
    private final Map<String, Element> types = new HashMap<>();

    private MessageTables()
    {
    }

    /** Two directories: that of the schemas, and that of the generated page, which must render beside protocol.md. */
    public static void main(final String[] args) throws IOException, ParserConfigurationException, SAXException
    {
        final MessageTables tables = new MessageTables();
        for (final String name : List.of("client-messages.xml", "peer-messages.xml", "relay-messages.xml"))
        {
            tables.addSchema(DocumentBuilderFactory.newInstance().newDocumentBuilder()
                .parse(Path.of(args[0], name).toFile()).getDocumentElement());
        }
        Files.writeString(Files.createDirectories(Path.of(args[1])).resolve("messages.md"), tables.page);
    }

    private void addSchema(final Element schema)
    {
        page.append("\n## %s\n\nSchema %s, version %s.\n".formatted(
            text(schema), schema.getAttribute("id"), schema.getAttribute("version")));
        for (final String kind : List.of("type", "enum"))
        {
            all(schema, kind).forEach(type -> types.put(type.getAttribute("name"), type));
        }
        all(schema, "sbe:message").forEach(this::addMessage);
        for (final Element type : all(schema, "enum"))
        {
            page.append("\n### %s\n\n%s\n\n| value | name | meaning |\n|---:|---|---|\n".formatted(
                type.getAttribute("name"), text(type)));
            all(type, "validValue").forEach(value -> page.append("| %s | `%s` | %s |\n".formatted(
                value.getTextContent().strip(), value.getAttribute("name"), text(value))));
        }
    }

    private void addMessage(final Element message)
    {
        final String name = message.getAttribute("name");
        final boolean isRecord = name.endsWith("Record");
        page.append("\n### %s\n\n%s%s.\n\n| offset | field | type | meaning |\n|---:|---|---|---|\n".formatted(
            name, isRecord ? "" : "Template " + message.getAttribute("id") + ". ", text(message)));
        int offset = isRecord ? 0 : HEADER_LENGTH;
        for (final Element field : all(message, "field"))
        {
            offset = field.hasAttribute("offset") ?
                Integer.parseInt(field.getAttribute("offset")) + (isRecord ? 0 : HEADER_LENGTH) : offset;
            final Element type = types.get(field.getAttribute("type"));
            final String primitive = null == type ? field.getAttribute("type") :
                type.getAttribute("primitiveType") + type.getAttribute("encodingType");
            final boolean isEnum = null != type && type.hasAttribute("encodingType");
            addRow(offset, field, isEnum ? primitive + " " + type.getAttribute("name") : primitive,
                field.hasAttribute("description") || null == type ? text(field) : text(type));
            offset += Integer.parseInt(primitive.replaceAll("\\D", "")) / Byte.SIZE;
        }
        for (final Element data : all(message, "data"))
        {
            addRow(offset, data, "uint32 length, ASCII", text(data));
        }
        if (message.hasAttribute("blockLength"))
        {
            page.append("\nZeros fill the block up to %s bytes.\n".formatted(message.getAttribute("blockLength")));
        }
    }

    private void addRow(final int offset, final Element field, final String type, final String meaning)
    {
        page.append("| %d | %s%s | %s | %s |\n".formatted(offset, field.getAttribute("name"),
            field.hasAttribute("sinceVersion") ? " (version " + field.getAttribute("sinceVersion") + ")" : "",
            type, meaning));
    }

    private static String text(final Element element)
    {
        return element.getAttribute("description").replace("<", "&lt;").replace("|", "&#124;");
    }

    private static List<Element> all(final Element parent, final String name)
    {
        final NodeList nodes = parent.getElementsByTagName(name);
        return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element)nodes.item(i)).toList();
    }
}

package io.balsa.released;

import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/** Every field of the schema, with its place, type and id: what other releases read on the wire and on disk. */
final class WireFields {
    private final Collection<String> lines = new TreeSet<>();

    private WireFields() {}

    static Collection<String> of(Path schema) throws Exception {
        Element root = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(schema.toFile())
                .getDocumentElement();
        WireFields fields = new WireFields();
        fields.addAll("schema " + root.getAttribute("id"), root);
        return fields.lines;
    }

    /**
     * Types and messages may stand in any order, what is in them may not: the place of a field is its place in bytes. Groups and
     * data follow all fields, so a field that is appended does not move them.
     */
    private void addAll(String path, Element parent) {
        boolean isOrdered = !parent.getAttribute("name").isEmpty();
        NodeList children = parent.getChildNodes();
        Map<String, Integer> places = new HashMap<>();
        for (int i = 0; i < children.getLength(); i++) {
            if (children.item(i) instanceof Element child) {
                boolean isNamed = !child.getAttribute("name").isEmpty();
                String line = isNamed
                        ? path + (isOrdered ? " " + placeOf(child, places) + ":" : " ") + describe(child)
                        : path;
                if (isNamed) {
                    lines.add(line);
                }
                addAll(line, child);
            }
        }
    }

    private static int placeOf(Element element, Map<String, Integer> places) {
        return places.merge(element.getTagName().equals("field") ? "fields" : "others", 1, Integer::sum);
    }

    private static String describe(Element element) {
        String type = element.getAttribute("type")
                + element.getAttribute("primitiveType")
                + element.getAttribute("encodingType")
                + element.getAttribute("dimensionType");
        String value = element.getTagName().equals("validValue") ? "=" + element.getTextContent() : "";
        String id = element.getAttribute("id").isEmpty() ? "" : "#" + element.getAttribute("id");
        return element.getAttribute("name") + id + value + (type.isEmpty() ? "" : "(" + type + ")");
    }
}

package io.diagon.attachments;

import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.tika.Tika;
import org.apache.tika.exception.TikaException;
import org.apache.tika.exception.ZeroByteFileException;
import org.apache.tika.metadata.Metadata;
import org.apache.tika.metadata.Office;
import org.apache.tika.metadata.TikaCoreProperties;

/**
 * A process that extracts the text of files with Apache Tika, until its input ends.
 *
 * <p>A request is the most characters to extract, the length of the file and its bytes. An answer is a count, and for
 * each property its name, the length of its value and the value in UTF-8. Numbers and names are written by
 * {@link DataOutputStream}. A file that can not be read has the property {@code error}.
 */
public final class TextExtractor {

    private TextExtractor() {}

    /** Answers the requests on standard input, one at a time. The end of the input throws EOFException. */
    public static void main(String[] arguments) throws IOException {
        DataInputStream in = new DataInputStream(System.in);
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(System.out));
        System.setOut(System.err); // some parsers print
        Tika tika = new Tika();
        while (true) {
            int characters = in.readInt();
            Map<String, String> properties = extract(tika, in.readNBytes(in.readInt()), characters);
            out.writeInt(properties.size());
            for (Map.Entry<String, String> property : properties.entrySet()) {
                byte[] value = property.getValue().getBytes(StandardCharsets.UTF_8);
                out.writeUTF(property.getKey());
                out.writeInt(value.length);
                out.write(value);
            }
            out.flush();
        }
    }

    private static Map<String, String> extract(Tika tika, byte[] file, int characters) {
        Metadata metadata = new Metadata();
        String text;
        try {
            text = tika.parseToString(new ByteArrayInputStream(file), metadata, characters);
        } catch (ZeroByteFileException empty) {
            text = "";
        } catch (IOException | TikaException | RuntimeException | StackOverflowError malformed) {
            return Map.of("error", malformed.toString());
        }
        Map<String, String> properties = new LinkedHashMap<>();
        properties.put("content", text.trim());
        properties.put("title", metadata.get(TikaCoreProperties.TITLE));
        properties.put("name", metadata.get(TikaCoreProperties.RESOURCE_NAME_KEY));
        properties.put("author", metadata.get(TikaCoreProperties.CREATOR));
        properties.put("keywords", metadata.get(Office.KEYWORDS));
        properties.put("date", metadata.get(TikaCoreProperties.CREATED));
        properties.put("content_type", metadata.get(Metadata.CONTENT_TYPE));
        properties.put("content_length", Integer.toString(text.length()));
        properties.values().removeIf(value -> value == null || value.isEmpty());
        return properties;
    }
}

package io.diagon.attachments;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BiFunction;
import org.apache.tika.Tika;
import org.apache.tika.exception.TikaException;
import org.apache.tika.exception.ZeroByteFileException;
import org.apache.tika.metadata.HttpHeaders;
import org.apache.tika.metadata.Metadata;
import org.apache.tika.metadata.Office;
import org.apache.tika.metadata.TikaCoreProperties;

/**
 * Extracts the properties of a file with Apache Tika, and at most the given number of characters of its text. A file
 * that can not be read has the property {@code error}. Thread-safe.
 */
public final class TextExtractor implements BiFunction<byte[], Integer, Map<String, String>> {
    private final Tika tika = new Tika();

    @Override
    public Map<String, String> apply(byte[] file, Integer characters) {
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
        properties.put("content_type", metadata.get(HttpHeaders.CONTENT_TYPE));
        properties.put("content_length", Integer.toString(text.length()));
        properties.values().removeIf(value -> value == null || value.isEmpty());
        return properties;
    }
}

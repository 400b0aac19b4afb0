package io.diagon.dsl.template;

import com.google.protobuf.ByteString;
import io.diagon.memory.RequestScope;
import io.diagon.script.runtime.JsonMaps;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.io.JsonStringEncoder;

/** A part of a parsed template. */
sealed interface TemplatePart {
    void write(TemplateScope scope, StringBuilder out);

    record Text(String text) implements TemplatePart {
        @Override
        public void write(TemplateScope scope, StringBuilder out) {
            out.append(text);
        }
    }

    record Variable(List<String> path, boolean escapes) implements TemplatePart {
        @Override
        public void write(TemplateScope scope, StringBuilder out) {
            Object value = scope.find(path);
            if (value == null) {
                return;
            }
            String text = text(value);
            if (escapes && !(value instanceof Number)) {
                StringBuilder escaped = new StringBuilder(text.length() + 8);
                JsonStringEncoder.getInstance().quoteAsString(text, escaped);
                out.append(escaped);
            } else {
                out.append(text);
            }
        }

        /** Lists are written as maps of their positions, as in OpenSearch. */
        private static String text(Object value) {
            if (!(value instanceof List<?> list)) {
                return value instanceof Map<?, ?> map ? map(map) : value.toString();
            }
            StringBuilder text = new StringBuilder("{");
            for (int i = 0; i < list.size(); i++) {
                text.append(i == 0 ? "" : ", ").append(i).append('=').append(nested(list.get(i)));
            }
            return text.append('}').toString();
        }

        private static String map(Map<?, ?> map) {
            StringBuilder text = new StringBuilder("{");
            map.forEach((name, value) -> text.append(text.length() == 1 ? "" : ", ")
                    .append(name)
                    .append('=')
                    .append(nested(value)));
            return text.append('}').toString();
        }

        private static String nested(@Nullable Object value) {
            return value == null ? "null" : text(value);
        }
    }

    record Sequence(List<TemplatePart> parts) implements TemplatePart {
        @Override
        public void write(TemplateScope scope, StringBuilder out) {
            RequestScope.current().checkCancelled();
            parts.forEach(part -> part.write(scope, out));
        }
    }

    /** @param isInverted whether the section is written only for a value that is missing, false or empty */
    record Section(List<String> path, boolean isInverted, TemplatePart body) implements TemplatePart {
        @Override
        public void write(TemplateScope scope, StringBuilder out) {
            Object value = scope.find(path);
            boolean isEmpty = value == null || value.equals(false) || value.equals("") || value.equals(List.of());
            if (isInverted) {
                if (isEmpty) {
                    body.write(scope, out);
                }
            } else if (value instanceof List<?> list) {
                for (Object element : list) {
                    if (element != null) {
                        body.write(scope.with(element), out);
                    }
                }
            } else if (value != null && !isEmpty) {
                body.write(value.equals(true) ? scope : scope.with(value), out);
            }
        }
    }

    /** {@code {{#toJson}}name{{/toJson}}}. */
    record ToJson(List<String> path) implements TemplatePart {
        @Override
        public void write(TemplateScope scope, StringBuilder out) {
            Object value = scope.find(path);
            if (value instanceof Map || value instanceof List) {
                ByteString json = JsonMaps.write(value, 256);
                out.append(json.toStringUtf8());
            } else if (value != null) {
                out.append(value.toString());
            }
        }
    }

    /** {@code {{#join}}name{{/join}}}. */
    record Join(List<String> path, String delimiter) implements TemplatePart {
        @Override
        public void write(TemplateScope scope, StringBuilder out) {
            Object value = scope.find(path);
            if (value instanceof List<?> list) {
                Iterator<?> elements = list.iterator();
                while (elements.hasNext()) {
                    out.append(String.valueOf(elements.next()));
                    out.append(elements.hasNext() ? delimiter : "");
                }
            } else if (value != null) {
                out.append(value.toString());
            }
        }
    }

    /** {@code {{#url}}…{{/url}}}: encodes what is inside as a part of a URL. */
    record Url(TemplatePart body) implements TemplatePart {
        @Override
        public void write(TemplateScope scope, StringBuilder out) {
            StringBuilder text = new StringBuilder();
            body.write(scope, text);
            out.append(URLEncoder.encode(text.toString(), StandardCharsets.UTF_8));
        }
    }
}

package io.diagon.dsl.template;

import com.github.mustachejava.DefaultMustacheFactory;
import com.github.mustachejava.DefaultMustacheVisitor;
import com.github.mustachejava.Mustache;
import com.github.mustachejava.MustacheException;
import com.github.mustachejava.MustacheVisitor;
import com.github.mustachejava.TemplateContext;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses one template with mustache.java, and builds its {@link TemplatePart}s. The library would also render it, but
 * it would call methods of values and read partial templates from files.
 */
final class TemplateParser extends DefaultMustacheFactory {
    private static final int MAX_DEPTH = 100;
    private static final Pattern DELIMITER = Pattern.compile("join\\s+delimiter='(.*)'");

    private int depth;
    /** The section that has ended last, and at the end the whole template. */
    private TemplatePart last = new TemplatePart.Text("");

    TemplatePart parse(String source) {

        try {
            var _ = compile(new StringReader(source), "query-template");
            return last;
        } catch (MustacheException | IndexOutOfBoundsException malformed) {
            throw Template.invalid(String.valueOf(malformed.getMessage()));
        }
    }

    /** The library takes a visitor for the template, and one for each section. */
    @Override
    public MustacheVisitor createMustacheVisitor() {
        if (depth++ > MAX_DEPTH) {
            throw Template.invalid("a template may have at most [" + MAX_DEPTH + "] sections within each other");
        }
        return new SectionVisitor();
    }

    /** The library passes each tag through this method first. */
    @Override
    public String translate(String tag) {
        if (!tag.isEmpty() && "><$?%".indexOf(tag.charAt(0)) >= 0) {
            throw Template.invalid("partial templates, inheritance and pragmas are not supported [{{" + tag + "}}]");
        }
        return tag;
    }

    private final class SectionVisitor extends DefaultMustacheVisitor {
        private final List<TemplatePart> parts = new ArrayList<>();
        /** The library reports each line by itself. */
        private final StringBuilder lines = new StringBuilder();

        SectionVisitor() {
            super(TemplateParser.this);
        }

        @Override
        public void write(TemplateContext context, String text) {
            lines.append(text);
        }

        @Override
        public void comment(TemplateContext context, String comment) {}

        @Override
        public void value(TemplateContext context, String name, boolean escapes) {
            endText().add(new TemplatePart.Variable(path(name), escapes));
        }

        @Override
        public void iterable(TemplateContext context, String name, Mustache body) {
            endText().add(section(name, last));
        }

        @Override
        public void notIterable(TemplateContext context, String name, Mustache body) {
            endText().add(new TemplatePart.Section(path(name), true, last));
        }

        @Override
        public Mustache mustache(TemplateContext context) {
            last = new TemplatePart.Sequence(endText());
            depth--;
            return super.mustache(context);
        }

        private List<TemplatePart> endText() {
            if (!lines.isEmpty()) {
                parts.add(new TemplatePart.Text(lines.toString()));
                lines.setLength(0);
            }
            return parts;
        }
    }

    private static TemplatePart section(String name, TemplatePart body) {
        Matcher delimited = DELIMITER.matcher(name);
        if (name.equals("toJson")) {
            return new TemplatePart.ToJson(path(text(body, name)));
        }
        if (name.equals("join") || delimited.matches()) {
            return new TemplatePart.Join(path(text(body, name)), name.equals("join") ? "," : delimited.group(1));
        }
        return name.equals("url") ? new TemplatePart.Url(body) : new TemplatePart.Section(path(name), false, body);
    }

    /** The name inside of a function. */
    private static String text(TemplatePart body, String function) {
        if (body instanceof TemplatePart.Sequence(List<TemplatePart> parts)
                && parts.size() == 1
                && parts.getFirst() instanceof TemplatePart.Text(String text)) {
            return text.strip();
        }
        throw Template.invalid("Mustache function [" + function + "] must contain one and only one identifier");
    }

    private static List<String> path(String name) {
        return name.equals(".") ? List.of() : List.of(name.split("\\."));
    }
}

package io.diagon.comparison.generators;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.json.JsonReadFeature;
import tools.jackson.databind.json.JsonMapper;

/** Draws random pipelines, with documents, for {@code _ingest/pipeline/_simulate}. */
public final class RandomIngestPipelines extends RandomParts {
    private static final JsonMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .enable(JsonReadFeature.ALLOW_BACKSLASH_ESCAPING_ANY_CHARACTER)
            .build();

    /**
     * A type of processor and its options with the names of their values in {@link #VALUES}. Those with a question mark
     * are often left out.
     */
    private static final String PROCESSORS = """
            set field=target value=value override?=flag ignore_empty_value?=flag
            append field=target value=value allow_duplicates?=flag
            remove field=fields ignore_missing?=flag
            remove exclude_field=fields
            remove_by_pattern field_pattern=wildcard
            remove_by_pattern exclude_field_pattern=wildcard
            rename field=field target_field=target ignore_missing?=flag override_target?=flag
            copy source_field=field target_field=target ignore_missing?=flag override_target?=flag remove_source?=flag
            convert field=field type=type target_field?=target ignore_missing?=flag
            uppercase field=field target_field?=target ignore_missing?=flag
            lowercase field=field target_field?=target ignore_missing?=flag
            trim field=field target_field?=target ignore_missing?=flag
            bytes field=size target_field?=target ignore_missing?=flag
            urldecode field=url target_field?=target ignore_missing?=flag
            html_strip field=html target_field?=target ignore_missing?=flag
            gsub field=field pattern=regex replacement=replacement target_field?=target ignore_missing?=flag
            split field=field separator=separator target_field?=target preserve_trailing?=flag ignore_missing?=flag
            split_to_fields field=field separator=separator target_fields=columns preserve_trailing?=flag \
            ignore_missing?=flag
            join field=lists separator=replacement target_field?=target
            sort field=lists target_field?=target order?=order
            json field=json target_field?=target
            json field=json add_to_root=yes
            kv field=pairs field_split=pair_split value_split=equals target_field?=target prefix?=replacement \
            include_keys?=keys exclude_keys?=keys trim_key?=trimmed trim_value?=trimmed strip_brackets?=flag \
            ignore_missing?=flag
            csv field=csv target_fields=columns trim?=flag separator?=semicolon quote?=quote empty_value?=value \
            ignore_missing?=flag
            date field=date formats=formats target_field?=target timezone?=zone output_format?=output
            date_index_name field=date date_formats=formats date_rounding=rounding index_name_prefix?=value_text \
            index_name_format?=month timezone?=zone
            grok field=line patterns=grok trace_match?=flag capture_all_matches?=flag ignore_missing?=flag
            dissect field=line pattern=dissect ignore_missing?=flag
            dot_expander field=dotted path?=object
            fingerprint fields=keys_of_document hash_method?=hash ignore_missing?=flag
            user_agent field=agent target_field?=browser properties?=properties
            foreach field=lists processor=inner ignore_missing?=flag
            fail message=value_text
            drop
            """;

    private static final Map<?, ?> VALUES = JSON.readValue("""
            {"flag": [true, false], "yes": [true],
             "field": ["text", "words", "number", "decimal", "flag", "nothing", "numbers", "object.name", \
            "object.list", "words.0", "words.9",
                       "objects.0.name", "missing", "object.missing", "text.inner", "line", "_id", "_ingest.x", \
            "_source.text", "{{target}}"],
             "fields": ["text", "missing", ["words", "object.name"], ["{{target}}", "url"], "_index"],
             "lists": ["words", "numbers", "objects", "object.list", "text", "missing"],
             "target": ["new", "new.inner", "text", "number", "object.name", "object.new", "words", "words.1", \
            "{{target}}"],
             "value_text": ["plain", "", "{{text}}", "{{{html}}}-{{number}}", "{{words.1}}{{missing}}", \
            "{{decimal}} {{flag}}", "{{numbers.size}}",
                            "{{#words}}<{{.}}>{{/words}}{{^words}}none{{/words}}", "{{_index}}/{{_id}}", \
            "{{object.name}}", "{{{words}}}"],
             "value": ["plain", "", "{{text}}", "{{{html}}}", "{{words.1}}{{missing}}", 5, 1.5, true, ["a", \
            "{{text}}"], {"{{flag}}": "{{number}}"}, []],
             "wildcard": ["n*", "*e*", ["text", "*s"]],
             "type": ["integer", "long", "float", "double", "boolean", "string", "ip", "auto"],
             "size": ["size", "size", "text", "missing"], "url": ["url", "url", "words"], \
            "html": ["html", "html", "words"],
             "json": ["json", "json", "text", "number"], "pairs": ["pairs", "pairs", "pairs", "text"], \
            "csv": ["csv", "csv", "csv", "missing"],
             "date": ["date", "date", "millis", "text"], "line": ["line", "line", "line", "nothing"], \
            "agent": ["agent"],
             "regex": ["[aeiou]", " ", "(\\\\w)(\\\\w)", "^", "x*"], "replacement": ["", "_"],
             "separator": [",", " ", "\\\\s+", "[ae]", ""], "columns": [["x"], ["x", "y", "object.z"]],
             "order": ["asc", "desc"], "pair_split": [" ", "&", "[ &]+"], "equals": ["="], "keys": [["x", "y"], \
            ["x"]], "trimmed": ["x", "' "],
             "semicolon": [";"], "quote": ["'"],
             "formats": [["ISO8601"], ["UNIX_MS", "yyyy-MM-dd"], ["UNIX"], \
            ["yyyy-MM-dd'T'HH:mm:ssXXX", "strict_date_optional_time"],
                         ["yyyy-MM-dd", "dd/MM/yyyy HH:mm", "ISO8601"]],
             "zone": ["Europe/Amsterdam", "UTC", "+05:30"], \
            "output": ["yyyy-MM-dd", "epoch_millis", "HH:mm:ss z", "yyyy-MM-dd'T'HH:mm:ss.SSSSSSXX"],
             "rounding": ["y", "M", "d"], "month": ["yyyy-MM"],
             "grok": [["%{IP:client} %{WORD:method} %{NUMBER:bytes:int}"], ["%{NUMBER:n:float}", "%{WORD:w}"], \
            ["^%{DATA:first} %{GREEDYDATA:rest}$"],
                      ["(?<object.first>[a-z]+)"]],
             "dissect": ["%{a} %{b}", "%{a->} %{+a} %{?skipped}", "%{*k}=%{&k} %{rest}"], \
            "dotted": ["a.b", "text.inner", "x.y"], "object": ["object"],
             "keys_of_document": [["text"], ["number", "words", "missing"], ["flag", "objects"]],
             "hash": ["MD5@2.16.0", "SHA-1@2.16.0", "SHA-256@2.16.0", "SHA3-256@2.16.0"], "browser": ["browser"], \
            "properties": [["name", "os"]],
             "inner": [{"uppercase": {"field": "_ingest._value"}}, {"remove": {"field": "_ingest._value.name"}},
                       {"convert": {"field": "_ingest._value", "type": "integer"}}, \
            {"append": {"field": "new", "value": "{{_ingest._value}}"}}]}
            """, Map.class);

    private final RandomIngestDocuments documents;

    public RandomIngestPipelines(RandomSource random) {
        super(random);
        documents = new RandomIngestDocuments(random);
    }

    private Map<String, Object> processor(boolean hasHandlers) {
        String[] parts = one(PROCESSORS.lines().toList()).split(" ");
        Map<String, Object> options = new HashMap<>();
        for (int i = 1; i < parts.length; i++) {
            String[] option = parts[i].split("=");
            if (!option[0].endsWith("?") || random.nextInt(3) == 0) {
                options.put(option[0].replace("?", ""), one((List<?>) VALUES.get(option[1])));
            }
        }
        if (parts[0].equals("csv") && random.avoids("csv-with-space-before-empty-column")) {
            options.put("trim", true);
        }
        if (options.containsKey("value") && !random.avoids("object-as-text") && random.nextInt(10) == 0) {
            options.put("value", "{{object}}");
        }
        if (random.nextInt(4) == 0) {
            options.put("tag", "tag" + random.nextInt(9));
        }
        if (random.nextInt(4) == 0) {
            options.put("ignore_failure", true);
        }
        if (hasHandlers && random.nextInt(4) == 0) {
            String error = "{{_ingest.on_failure_processor_type}}:{{_ingest.on_failure_processor_tag}}";
            Object set = Map.of("set", Map.of("field", "error", "value", error));
            options.put("on_failure", List.of(set, processor(false)));
        }
        return Map.of(parts[0], options);
    }

    /** The body of a request. */
    public String next() {
        List<Object> processors = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            processors.add(processor(true));
        }
        Map<String, ?> named = Map.of("_id", "7", "_routing", "r", "_source", documents.next());
        return json(Map.of(
                "pipeline",
                Map.of("processors", processors),
                "docs",
                List.of(Map.of("_source", documents.next()), named)));
    }
}

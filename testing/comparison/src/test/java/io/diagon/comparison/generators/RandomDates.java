package io.diagon.comparison.generators;

import io.diagon.date.DateFormat;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Date fields with all named formats and random patterns, and values that have their format, or nearly. */
public final class RandomDates extends RandomParts {
    private static final List<String> STRICT_TOO =
            List.of(("date_optional_time date date_hour date_hour_minute date_hour_minute_second "
                            + "date_hour_minute_second_fraction date_hour_minute_second_millis "
                            + "date_time date_time_no_millis hour hour_minute hour_minute_second "
                            + "hour_minute_second_fraction hour_minute_second_millis "
                            + "ordinal_date ordinal_date_time ordinal_date_time_no_millis time time_no_millis "
                            + "t_time t_time_no_millis week_date "
                            + "week_date_time week_date_time_no_millis weekyear weekyear_week weekyear_week_day "
                            + "year year_month year_month_day "
                            + "basic_week_date basic_week_date_time basic_week_date_time_no_millis")
                    .split(" "));
    private static final List<String> OTHERS =
            List.of(("epoch_millis epoch_second epoch_micros iso8601 rfc3339_lenient "
                            + "strict_date_optional_time_nanos basic_date basic_date_time "
                            + "basic_date_time_no_millis basic_ordinal_date basic_ordinal_date_time basic_time "
                            + "basic_time_no_millis basic_t_time")
                    .split(" "));
    private static final List<String> DAYS = List.of(
            "yyyy-MM-dd",
            "dd.MM.yy",
            "uuuuMMdd",
            "d MMM yyyy",
            "EEEE, d. MMMM yyyy",
            "yyyy-DDD",
            "YYYY-'W'ww",
            "YYYY-ww-e",
            "yyyy/M",
            "MM-dd",
            "yyyy[-MM[-dd]]",
            "G yyyy QQQ");
    private static final List<String> TIMES =
            List.of("", "", " HH:mm", "'T'HH:mm:ss.SSS", " h:mm a", "[ HH:mm:ss][.SSSSSS]", " kk");
    private static final List<String> ZONES = List.of("", "", "XXX", " Z", " z", " VV", "[X]", " O");
    private static final List<String> PLACES = List.of("UTC", "UTC", "Europe/Berlin", "America/St_Johns", "+05:45");

    private record Field(String format, String locale) {
        boolean hasLocalWeeks() {
            return format.contains("ww") && !locale.isEmpty();
        }
    }

    private final List<Field> fields = new ArrayList<>();

    public RandomDates(RandomSource random) {
        super(random);
        STRICT_TOO.forEach(name -> fields.addAll(List.of(new Field(name, ""), new Field("strict_" + name, ""))));
        OTHERS.forEach(name -> fields.add(new Field(name, "")));
        for (int i = 0; i < 30; i++) {
            fields.add(new Field(
                    one(DAYS) + one(TIMES) + one(ZONES), one(List.of("", "", "de", "fr", "ru", "ja", "en_US"))));
            // The formats that the engine reads itself, before and after others
            List<String> natives = List.of(
                    "strict_date_optional_time",
                    "strict_date_optional_time_nanos",
                    "date_optional_time",
                    "epoch_millis",
                    "epoch_second");
            fields.add(new Field(one(natives) + "||" + one(natives) + one(List.of("", "||" + one(DAYS))), ""));
        }
    }

    public int fields() {
        return fields.size();
    }

    /** The fields {@code d0}, {@code d1} and so on. A value that a field refuses has no doc value. */
    public String index() {
        Map<String, Object> properties = new HashMap<>(Map.of("number", Map.of("type", "integer")));
        for (int i = 0; i < fields.size(); i++) {
            Map<String, Object> field =
                    new HashMap<>(Map.of("type", "date", "format", fields.get(i).format, "ignore_malformed", true));
            if (!fields.get(i).locale.isEmpty()) {
                field.put("locale", fields.get(i).locale);
            }
            properties.put("d" + i, field);
        }
        return json(Map.of(
                "settings",
                Map.of("number_of_replicas", 0, "max_docvalue_fields_search", 1000),
                "mappings",
                Map.of("properties", properties)));
    }

    /** One value for each field. */
    public String document(int number) {
        Map<String, Object> document = new HashMap<>(Map.of("number", number));
        for (int i = 0; i < fields.size(); i++) {
            document.put("d" + i, value(fields.get(i)));
        }
        return json(document);
    }

    /** Counts the documents in a range, whose bounds may be rounded up. */
    public String range() {
        int field;
        do {
            field = random.nextInt(fields.size());
        } while (fields.get(field).hasLocalWeeks() && random.avoids("local-weeks-in-queries"));
        String bound = value(fields.get(field)) + one(List.of("", "", "", "||/d", "||+1M/w"));
        return json(Map.of(
                "query",
                field(
                        "range",
                        "d" + field,
                        some(
                                2,
                                Map.of(one(List.of("gt", "gte", "lt", "lte")), bound),
                                p("time_zone", () -> one(PLACES))))));
    }

    private String value(Field field) {
        Field source = random.nextInt(10) == 0 ? one(fields) : field;
        long millis = random.nextInt(8) == 0
                ? random.nextLong(-70_000_000_000_000L, 300_000_000_000_000L)
                : random.nextLong(1_577_000_000_000L, 1_580_000_000_000L);
        StringBuilder text = new StringBuilder(DateFormat.of(one(List.of(source.format.split("\\|\\|"))), source.locale)
                .format(Instant.ofEpochMilli(millis).atZone(ZoneId.of(one(PLACES)))));
        int at = random.nextInt(text.length());
        switch (random.nextInt(12)) {
            case 0 -> text.setLength(at + 1);
            case 1 -> text.deleteCharAt(at);
            case 2 -> text.setCharAt(at, "0369-:.,TZ+ ".charAt(random.nextInt(12)));
            case 3 -> text.append(one(List.of("Z", "UTC", "+01", "+0100", "+18:01", ".5", "0", "[Europe/Paris]")));
            default -> {}
        }
        return text.toString();
    }
}

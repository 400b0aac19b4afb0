package io.diagon.dsl.declaration;

import io.diagon.dsl.json.ClosestName;
import io.diagon.dsl.json.Json;
import io.diagon.error.ErrorCode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members of a JSON object, and how they fill a builder. A member is read, rejected, or declared to have no effect.
 * Immutable: each method that declares something returns a copy.
 *
 * @param <B> the builder
 */
public final class Members<B> {
    /** Reads a value into the builder, or checks the builder. */
    public interface Step<B> {
        void run(B builder, Json value, Place place);
    }

    /** @param whyNoEffect a sentence; empty: the member has an effect */
    public record Member(String name, MemberType<?> type, boolean isRequired, String whyNoEffect) {}

    private record Entry<B>(Member member, Step<B> step) {}

    private final Map<String, Entry<B>> entries;
    private final List<Step<B>> lastSteps;
    private final @Nullable Step<B> otherNames;
    private final List<String> requiredNames;

    /** An object without members. */
    public Members() {
        this(Map.of(), List.of(), null);
    }

    private Members(Map<String, Entry<B>> entries, List<Step<B>> lastSteps, @Nullable Step<B> otherNames) {
        this.entries = entries;
        this.lastSteps = lastSteps;
        this.otherNames = otherNames;
        this.requiredNames =
                all().stream().filter(Member::isRequired).map(Member::name).toList();
    }

    /** Adds a member, or replaces the one with this name. */
    public <T> Members<B> optional(String name, MemberType<T> type, BiConsumer<B, T> setter) {
        return add(new Member(name, type, false, ""), setting(type, setter));
    }

    /** A member that needs its place. */
    public Members<B> optional(String name, MemberType<Json> type, Step<B> step) {
        return add(new Member(name, type, false, ""), step);
    }

    /** A member without which the object is refused. */
    public <T> Members<B> required(String name, MemberType<T> type, BiConsumer<B, T> setter) {
        return add(new Member(name, type, true, ""), setting(type, setter));
    }

    /** A member that depends on others, so that a step of {@link #then} reads it. */
    public Members<B> deferred(String name, MemberType<?> type) {
        return optional(name, type, (_, _) -> {});
    }

    /** A member that tunes only OpenSearch. Its value is still checked. */
    public Members<B> withoutEffect(String name, MemberType<?> type, String reason) {
        return add(new Member(name, type, false, reason), setting(type, (_, _) -> {}));
    }

    /** A member that is an object. Its members fill the same builder, and their examples make its examples. */
    public Members<B> object(String name, Members<B> inner) {
        Stream<String> examples = inner.all().stream()
                .flatMap(member ->
                        member.type.examples().stream().map(value -> "{'" + member.name + "': " + value + "}"));
        Stream<String> empty = inner.all().stream().anyMatch(Member::isRequired) ? Stream.of() : Stream.of("{}");
        return optional(
                name, MemberType.json("object", Stream.concat(empty, examples).toArray(String[]::new)), inner::read);
    }

    /** Adds a step that gets the whole object, after all members and earlier steps. */
    public Members<B> then(Step<B> step) {
        return with(new Members<>(Map.of(), List.of(step), null));
    }

    /** Adds a step that refuses an invalid builder. {@link Place#describe} completes the reason. */
    public Members<B> check(Predicate<B> isValid, ErrorCode code, String reason) {
        return then((builder, object, place) -> {
            if (!isValid.test(builder)) {
                throw object.error(code, place.describe(reason));
            }
        });
    }

    /** Like {@link #check}, for a required member whose error is not the usual one. */
    public Members<B> needs(String name, ErrorCode code, String reason) {
        return then((_, object, place) -> {
            if (object.find(name).isEmpty()) {
                throw object.error(code, place.enter(name).describe(reason));
            }
        });
    }

    /** Adds another name for a member. */
    public Members<B> alias(String name, String original) {
        Entry<B> entry = Objects.requireNonNull(entries.get(original));
        return add(new Member(name, MemberType.json("the same as `" + original + "`"), false, ""), entry.step);
    }

    /** Reads all members that are not declared, such as one that has the name of a field. */
    public Members<B> others(Step<B> step) {
        return new Members<>(entries, lastSteps, step);
    }

    /** Sets the error for members that are not declared. {@link Place#describe} completes it. */
    public Members<B> refusing(String reason) {
        return others((_, value, place) -> {
            throw value.malformed(place.describe(reason));
        });
    }

    /** Adds the members and the steps of the others. */
    public Members<B> with(Members<B> others) {
        Map<String, Entry<B>> all = new LinkedHashMap<>(entries);
        all.putAll(others.entries);
        return new Members<>(
                all,
                Stream.concat(lastSteps.stream(), others.lastSteps.stream()).toList(),
                others.otherNames == null ? otherNames : others.otherNames);
    }

    /** Rejects these members again. */
    public Members<B> without(String... names) {
        Map<String, Entry<B>> rest = new LinkedHashMap<>(entries);
        List.of(names).forEach(rest::remove);
        return new Members<>(rest, lastSteps, otherNames);
    }

    /** The same members, for a builder that contains this one. */
    public <O> Members<O> within(Function<O, B> part) {
        Function<Step<B>, Step<O>> outer =
                step -> (builder, value, place) -> step.run(part.apply(builder), value, place);
        Map<String, Entry<O>> all = new LinkedHashMap<>();
        entries.forEach((name, entry) -> all.put(name, new Entry<>(entry.member, outer.apply(entry.step))));
        return new Members<>(
                all, lastSteps.stream().map(outer).toList(), otherNames == null ? null : outer.apply(otherNames));
    }

    /** Whether a member with this name is declared. */
    public boolean has(String name) {
        return entries.containsKey(name);
    }

    /** In the order of their declarations. */
    public List<Member> all() {
        return entries.values().stream().map(Entry::member).toList();
    }

    /** Reads the members in the order of the object. Fails for one that is unknown, invalid or missing. */
    public void read(B builder, Json object, Place place) {
        object.asObject(place.key()).forEach((name, value) -> {
            Entry<B> entry = entries.get(name);
            Step<B> step = entry == null ? otherNames : entry.step;
            if (step == null) {
                String hint = ClosestName.hint(name, entries.keySet());
                throw value.malformed("[" + place.key() + "] unknown field [" + name + "]" + hint);
            }
            step.run(builder, value, place.enter(name));
        });
        requiredNames.forEach(object::required);
        lastSteps.forEach(step -> step.run(builder, object, place));
    }

    private Members<B> add(Member member, Step<B> step) {
        return with(new Members<>(Map.of(member.name, new Entry<>(member, step)), List.of(), null));
    }

    private static <B, T> Step<B> setting(MemberType<T> type, BiConsumer<B, T> setter) {
        return (builder, value, place) -> setter.accept(builder, type.reader().apply(value, place));
    }
}

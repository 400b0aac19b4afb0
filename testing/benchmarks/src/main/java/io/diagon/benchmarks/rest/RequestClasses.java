package io.diagon.benchmarks.rest;

import io.diagon.benchmarks.rest.RequestClass.Group;
import io.diagon.benchmarks.rest.RequestClass.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;

/** Draws the requests of {@link RestBenchmark} from a seed. */
final class RequestClasses {
    static final String TEXTS = "texts";

    /**
     * Drawing ends after this many attempts per request, because a class may have fewer variants than the options ask
     * for.
     */
    private static final long ATTEMPTS = 10;

    private final List<RequestClass> classes = new ArrayList<>();
    private final RestOptions options;

    private RequestClasses(RestOptions options) {
        this.options = options;
    }

    static List<RequestClass> draw(RestOptions options) {
        RequestClasses drawn = new RequestClasses(options);
        drawn.addRequests(
                Group.GETS,
                "get by id",
                random -> new Request("GET", "/" + TEXTS + "/_doc/" + random.nextInt(options.documents()), ""));
        new SearchClasses(drawn).addAll();
        new AggregationClasses(drawn).addAll();
        return drawn.classes;
    }

    /** Adds a class of searches. It searches the orders if its name starts with their index, or else the texts. */
    void add(Group group, String name, Function<Random, String> body) {
        String path = "/" + (name.startsWith(Orders.INDEX) ? Orders.INDEX : TEXTS) + "/_search?request_cache=false";
        addRequests(group, name, random -> new Request("POST", path, body.apply(random)));
    }

    private void addRequests(Group group, String name, Function<Random, Request> next) {
        if (options.wants(name)) {
            Random random = new Random(options.seed() ^ name.hashCode());
            classes.add(new RequestClass(
                    group,
                    name,
                    Stream.generate(() -> next.apply(random))
                            .limit(ATTEMPTS * options.queries())
                            .distinct()
                            .limit(options.queries())
                            .toList()));
        }
    }
}

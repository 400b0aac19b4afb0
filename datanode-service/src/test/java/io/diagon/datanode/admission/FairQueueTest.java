package io.diagon.datanode.admission;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FairQueueTest {
    private final FairQueue queue = new FairQueue();

    @Test
    void usersTakeTurns() {
        StringBuilder order = new StringBuilder();
        for (String user : "a a a b c b".split(" ", -1)) {
            queue.offer(user, () -> order.append(user), 100);
        }
        queue.tasks().forEach(_ -> queue.take().run());

        assertThat(order).hasToString("abcaba");
    }

    @Test
    void theLastPlacesAreForOtherUsers() {
        int free = 100;
        while (queue.offer("greedy", () -> {}, free)) {
            free--;
        }

        assertThat(free).isEqualTo(20);
        assertThat(queue.offer("other", () -> {}, free)).isTrue();
    }
}

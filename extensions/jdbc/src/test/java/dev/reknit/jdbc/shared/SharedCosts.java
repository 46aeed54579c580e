package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.jdbc.AtomicDataSource;
import dev.reknit.jdbc.Program;
import dev.reknit.jdbc.Wallet;
import dev.reknit.jdbc.Warehouse;
import dev.reknit.jdbc.Warehouse.Part;
import dev.reknit.runtime.durable.Checkpoints;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.jdbc.core.JdbcTemplate;

/** Counts the statements, bytes and threads of a shared store in PostgreSQL. */
public abstract class SharedCosts {
    private static final int SMALL = Boolean.getBoolean("reknit.slow") ? 10_000 : 500;

    private final DataSource database = newDatabase();
    private final JdbcTemplate sql = new JdbcTemplate(database);
    private final SharedNode node = new SharedNode(database).pause();

    /** Counts round trips, also those of commits. */
    private record Cost(int statements, long bytesRead) {}

    protected abstract DataSource newDatabase();

    @AfterEach
    void close() {
        node.close();
    }

    private Cost cost(Supplier<?> request) {
        int statements = node.wire.messages();
        long bytes = node.wire.bytesRead();
        node.call(request);
        return new Cost(node.wire.messages() - statements, node.wire.bytesRead() - bytes);
    }

    @Test
    void requests_costTheSameInAStoreOfTenTimesTheSize() {
        node.get("template").add(1);
        copyTemplate(1, SMALL);
        Map<String, Cost> small = costs("a");
        copyTemplate(SMALL + 1, 10 * SMALL);
        System.out.println("With " + SMALL + " and " + 10 * SMALL + " objects: " + small);
        assertThat(costs("b")).isEqualTo(small);
        assertThat(small.get("load").statements).isEqualTo(1);
        assertThat(small.get("call")).isEqualTo(new Cost(2, 0));
        assertThat(small.get("read")).isEqualTo(new Cost(1, 0));
        assertThat(small.get("transfer")).isEqualTo(new Cost(2, 0));
    }

    @Test
    void newObject_isReadAndCreatedLikeAnyOther() {
        Wallet wallet = node.get("ann");
        assertThat(cost(wallet::amounts).statements).isEqualTo(1); // And a rollback.
        assertThat(sql.queryForList("select id from reknit_object")).isEmpty();
        assertThat(cost(() -> wallet.add(1)).statements).isEqualTo(2);
    }

    @Test
    void requestsAfterAChangeByAnotherProcess_needNoFurtherRoundTrip() {
        try (SharedNode other = new SharedNode(database).pause()) {
            node.get("ann").add(1);
            other.get("ann").add(1);
            assertThat(cost(() -> node.get("ann").size()).statements).isEqualTo(1);
            other.get("ann").add(1);
            assertThat(cost(() -> node.get("ann").add(1)).statements).isEqualTo(2);
        }
    }

    /** The last two kinds are refilled or reloaded, but from bytes that the process has already. */
    @ParameterizedTest
    @EnumSource(names = {"FIELD", "MAP", "LIST", "BYTES", "LINKED_MAP", "KEYED_BY_OBJECT"})
    void smallChangeByAnotherProcess_costsTheSameForAMegabyteAsForAHundredBytes(Part part) {
        try (SharedNode other = new SharedNode(database).pause()) {
            List<Cost> small = costsInTurn(other, "small", part, 100);
            List<Cost> large = costsInTurn(other, "large", part, 1 << 20);

            System.out.println(part + " of 100 B: " + small + "; of 1 MB: " + large);
            assertThat(large).map(Cost::statements).isEqualTo(List.of(1, 2, 1, 2, 1, 2));
            assertThat(small).map(Cost::statements).isEqualTo(List.of(1, 2, 1, 2, 1, 2));
            assertThat(large).allMatch(each -> each.bytesRead > 0 && each.bytesRead < 1_000);
        }
    }

    /** Returns the costs of a getter and of a call, each after a change by the other process, for three rounds. */
    private List<Cost> costsInTurn(SharedNode other, String key, Part part, int bytes) {
        Warehouse there = other.warehouse(key);
        there.fill(part, bytes);
        Checkpoints.checkpoint(there);
        Warehouse here = node.warehouse(key);

        List<Cost> costs = new ArrayList<>();
        for (long seed = 0; seed < 3; seed++) {
            long first = 10 * seed;
            changeVisibly(there, part, first);
            costs.add(cost(here::count));
            changeVisibly(there, part, first + 1);
            costs.add(cost(() -> changeVisibly(here, part, first + 2)));
        }
        assertThat(here.contents()).isEqualTo(there.contents());
        return costs;
    }

    private static boolean changeVisibly(Warehouse warehouse, Part part, long seed) {
        warehouse.atomically(() -> {
            warehouse.change(part, seed);
            warehouse.change(Part.COUNTER, seed);
        });
        return true;
    }

    @Test
    void checkpointOfAnotherProcess_isFetched_butNotTheOlderFiles() {
        try (SharedNode other = new SharedNode(database).pause()) {
            Warehouse there = other.warehouse("north");
            there.fill(Part.BYTES, 5 << 20);
            there.change(Part.FIELD, 0);
            Checkpoints.checkpoint(there);
            Warehouse here = node.warehouse("north");
            there.change(Part.FIELD, 0);
            Checkpoints.checkpoint(there);

            Cost cost = cost(() -> assertThat(here.count()).isEqualTo(2));
            assertThat(cost.statements).isLessThanOrEqualTo(2);
            assertThat(cost.bytesRead).isLessThan(10_000);
            assertThat(here.contents()).isEqualTo(there.contents());
        }
    }

    @Test
    void transferWithARow_afterChangesByAnotherProcess_takesFourRoundTrips_andNoDecisionRow() {
        Program.createLedger(database);
        DataSource source = node.call(() -> AtomicDataSource.of(node.wire));
        Supplier<Boolean> transfer = () -> {
            node.transfer("ann", "bob", () -> Program.run(source, "insert into ledger values (1)"));
            return true;
        };
        try (SharedNode other = new SharedNode(database).pause()) {
            node.call(transfer);
            other.transfer("bob", "ann", () -> {});
            node.call(transfer);
            other.transfer("bob", "ann", () -> {});

            assertThat(cost(transfer).statements).isLessThanOrEqualTo(4);
            assertThat(other.get("bob").amounts()).containsExactly(1L, -1L, 1L, -1L, 1L);
        }
        assertThat(sql.queryForList("select id from reknit_decision where id <> 'database'"))
                .isEmpty();
    }

    private Map<String, Cost> costs(String key) {
        Map<String, Cost> costs = new LinkedHashMap<>();
        costs.put("create", cost(() -> node.get(key)));
        node.get(key).add(1); // Not counted: a first call has two records, which a timer may commit separately.
        costs.put("call", cost(() -> node.get(key).add(1)));
        Checkpoints.release(node.get(key));
        costs.put("load", cost(() -> node.get(key)));
        costs.put("read", cost(() -> node.get(key).size()));
        node.get("partner").add(1);
        costs.put("transfer", cost(() -> {
            node.transfer(key, "partner", () -> {});
            return true;
        }));
        costs.put("miss", cost(() -> Checkpoints.find(SharedNode.WALLET, "nobody")));
        costs.put("page", cost(() -> Checkpoints.keys(SharedNode.WALLET, "template", 100)));
        costs.put("remove", cost(() -> Checkpoints.remove(SharedNode.WALLET, key)));
        return costs;
    }

    /** Fills the tables with copies of the first object's rows. */
    private void copyTemplate(int from, int to) {
        long id = sql.queryForObject("select min(id) from reknit_object", Long.class);
        String each = ", generate_series(" + (1_000_000 + from) + ", " + (1_000_000 + to) + ") n where ";
        sql.update("insert into reknit_lease select n, name || n, token, holder, process, expires from reknit_lease"
                + each + "id = " + id);
        sql.update(
                "insert into reknit_object select n, name || n::text::bytea, version, owner, movable, outbox from reknit_object"
                        + each + "id = " + id);
        sql.update("insert into reknit_file select n, file, name, size from reknit_file" + each + "folder = " + id);
        sql.update("insert into reknit_piece select n, file, position, number, data from reknit_piece" + each
                + "folder = " + id);
    }

    @Test
    void liveObjects_haveNoThreads_andNoOwner() {
        int objects = SMALL / 5;
        int before = Thread.activeCount();
        List<Wallet> live = IntStream.range(0, objects)
                .<Wallet>mapToObj(each -> node.get("key " + each))
                .toList();
        live.forEach(each -> each.add(1));
        assertThat(Thread.activeCount() - before).isLessThan(50);
        assertThat(sql.queryForObject("select count(*) from reknit_object where owner like 'process%'", Integer.class))
                .isZero();
    }

    @Test
    void rowsOfAnObject_levelOff() {
        for (int round = 0; round < 60; round++) {
            Wallet wallet = node.get("ann");
            IntStream.range(0, 10).forEach(wallet::add);
            Checkpoints.release(wallet);
        }
        assertThat(node.get("ann").amounts()).hasSize(600);
        assertThat(sql.queryForObject("select count(*) from reknit_piece", Integer.class))
                .isLessThan(450);
    }
}

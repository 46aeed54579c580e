package dev.reknit.cluster;

import dev.reknit.cluster.internal.config.ClusterSettings;
import dev.reknit.cluster.internal.raft.RatisSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.client.RaftClient;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.retry.RetryPolicies;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.NetUtils;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures calls per second, compared with plain Ratis, and the time from the leader's death to the next answer. Each
 * of three processes has a member and a plain server of Ratis with the same settings, which are measured alternately:
 * {@code mvn test -pl extensions/cluster -Dtest=SpeedBenchmark}.
 */
class SpeedBenchmark {
    private static final int TURNS = Integer.getInteger("reknit.turns", 7);
    private static final int WARM_UP = Integer.getInteger("reknit.warmUp", 7);
    private static final int KILLS = Integer.getInteger("reknit.kills", 7);
    private static final long TURN_NANOS = TimeUnit.SECONDS.toNanos(1);

    @TempDir
    private Path folder;

    private final String members = TestMember.members("a", "b", "c");
    private final Map<String, MemberProcess> running = new HashMap<>();

    @AfterEach
    void endAll() {
        running.values().forEach(MemberProcess::close);
    }

    @Test
    void calls() throws Exception {
        String option = "-DbyHand=" + TestMember.members("a", "b", "c");
        for (String each : TestCluster.NAMES) {
            running.put(
                    each,
                    new MemberProcess(SpeedBenchmark.class, option, each, members, folder, "electionTimeout", "3s"));
        }
        Map<String, List<Double>> rates = new TreeMap<>();
        for (int turn = -WARM_UP; turn < TURNS; turn++) {
            for (String each : System.getProperty("reknit.cases", "a-1,a-16,b-1,b-16")
                    .replace('-', ' ')
                    .split(",")) {
                for (String way : turn % 2 == 0 ? List.of("reknit", "ratis") : List.of("ratis", "reknit")) {
                    double rate =
                            Double.parseDouble(running.get(each.substring(0, 1)).ask(each + " " + way));
                    if (turn >= 0) {
                        rates.computeIfAbsent(each + " " + way, any -> new ArrayList<>())
                                .add(rate);
                    }
                }
            }
        }
        System.out.println("member (a leads), threads, way: calls a second");
        rates.forEach(SpeedBenchmark::print);
    }

    @Test
    void failover() throws Exception {
        List<Double> millis = new ArrayList<>();
        for (int i = 0; i < KILLS; i++) {
            for (String each : TestCluster.NAMES) {
                if (!running.containsKey(each)) {
                    running.put(
                            each,
                            new MemberProcess(
                                    MemberProcess.class,
                                    "-XX:TieredStopAtLevel=1",
                                    each,
                                    members,
                                    folder,
                                    "electionTimeout",
                                    "1s"));
                }
            }
            running.values().forEach(each -> each.ask("bolt", 1));
            running.values().forEach(each -> each.ask("bolt", 0));
            MemberProcess leader = running.remove(running.get("a").ask("leader"));
            long began = System.nanoTime();
            leader.close();
            running.values().iterator().next().ask("bolt", 1);
            millis.add((System.nanoTime() - began) / 1e6);
        }
        print("ms from kill -9 of the leader to the next answer, electionTimeout = 1s", millis);
    }

    private static void print(String what, List<Double> values) {
        Collections.sort(values);
        System.out.printf(
                "%s: median %.0f, from %.0f to %.0f%n",
                what, values.get(values.size() / 2), values.get(0), values.get(values.size() - 1));
    }

    public static void main(String[] arguments) throws Exception {
        TestMember member = MemberProcess.member(arguments);
        Stock object = member.make(Stock.class, "Inventory", "one");
        Callable<Integer> byHand = byHand(arguments[0], Path.of(arguments[2]));
        MemberProcess.serve(words -> {
            member.cluster().lead("a");
            return rate(Integer.parseInt(words[1]), words[2].equals("ratis") ? byHand : () -> object.put("bolt", 1));
        });
    }

    private static double rate(int threads, Callable<Integer> call) throws Exception {
        call.call();
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        long began = System.nanoTime();
        Callable<Long> caller = () -> {
            long calls = 0;
            for (; System.nanoTime() - began < TURN_NANOS; calls++) {
                call.call();
            }
            return calls;
        };
        long all = 0;
        for (Future<Long> each : pool.invokeAll(Collections.nCopies(threads, caller))) {
            all += each.get();
        }
        pool.shutdown();
        return all * 1e9 / (System.nanoTime() - began);
    }

    /** On the leader, a call goes directly to the server, which is fastest; other members use the blocking client. */
    private static Callable<Integer> byHand(String name, Path folder) throws IOException {
        RaftGroup group = RaftGroup.valueOf(
                RaftGroupId.valueOf(new UUID(1, 1)),
                Stream.of(System.getProperty("byHand").split(","))
                        .map(ClusterSettings::member)
                        .map(each -> RaftPeer.newBuilder(each.forRatis())
                                .setPriority(each.name().equals("a") ? 1 : 0)
                                .build())
                        .toList());
        RaftPeerId id = RaftPeerId.valueOf(name);
        RaftProperties properties = RatisSettings.of(
                folder.resolve(name),
                NetUtils.createSocketAddr(group.getPeer(id).getAddress()),
                Duration.ofSeconds(3));
        RaftServer server = RaftServer.newBuilder()
                .setServerId(id)
                .setGroup(group)
                .setProperties(properties)
                .setStateMachine(new Counts())
                .build();
        server.start();
        RaftClient client = RaftClient.newBuilder()
                .setRaftGroup(group)
                .setProperties(properties)
                .setRetryPolicy(RetryPolicies.retryForeverWithSleep(TimeDuration.ONE_SECOND))
                .build();
        DivisionInfo own = server.getDivision(group.getGroupId()).getInfo();
        return () -> {
            Message call = Message.valueOf("bolt");
            RaftClientReply reply = own.isLeaderReady()
                    ? server.submitClientRequestAsync(RaftClientRequest.newBuilder()
                                    .setClientId(client.getId())
                                    .setServerId(id)
                                    .setGroupId(group.getGroupId())
                                    .setCallId(CallId.getAndIncrement())
                                    .setMessage(call)
                                    .setType(RaftClientRequest.writeRequestType())
                                    .build())
                            .get()
                    : client.io().send(call);
            return Integer.valueOf(reply.getMessage().getContent().toStringUtf8());
        };
    }

    private static final class Counts extends BaseStateMachine {
        private final Map<String, Integer> stock = new HashMap<>();

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            LogEntryProto entry = transaction.getLogEntry();
            int sum = stock.merge(entry.getStateMachineLogEntry().getLogData().toStringUtf8(), 1, Integer::sum);
            updateLastAppliedTermIndex(entry.getTerm(), entry.getIndex());
            return CompletableFuture.completedFuture(Message.valueOf(Integer.toString(sum)));
        }
    }
}

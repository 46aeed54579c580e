package dev.reknit.cluster.internal.raft;

import dev.reknit.cluster.ClusterCode;
import dev.reknit.runtime.event.Notice;
import dev.reknit.runtime.internal.ClassFields;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.grpc.RaftServerProtocolServiceGrpc;
import org.apache.ratis.server.raftlog.segmented.LogSegmentStartEnd;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.thirdparty.io.grpc.MethodDescriptor.PrototypeMarshaller;
import org.apache.ratis.util.IOUtils;
import org.jspecify.annotations.Nullable;

/**
 * Checks the assumptions of the workarounds for Ratis before a member starts, since an application's dependency
 * management may select any version of Ratis. {@code docs/contribute/internals/cluster.md} lists the workarounds. Most
 * of them would fail silently, so the member does not start if an internal part of Ratis that they need is missing. For
 * behavior that cannot be probed, a warning is issued if the version is untested.
 */
public final class RatisCheck {
    static final String TESTED_VERSION = "3.3.0";

    private static final List<String> ARTIFACTS =
            List.of("ratis-common", "ratis-grpc", "ratis-proto", "ratis-server", "ratis-server-api");

    private static final String SERVER = "org.apache.ratis.server.";

    private RatisCheck() {}

    /**
     * Returns the warning about an untested version, if there is one.
     *
     * @throws IOException if an assumption does not hold
     */
    public static List<Notice> run() throws IOException {
        return run(RatisCheck.class.getClassLoader());
    }

    /** As {@link #run()}, with the loader that finds the internal classes and the version files of Ratis. */
    public static List<Notice> run(ClassLoader ratis) throws IOException {
        List<String> untested = new ArrayList<>();
        for (String each : ARTIFACTS) {
            String version = version(ratis, each);
            if (version != null && !version.equals(TESTED_VERSION)) {
                untested.add(each + " " + version);
            }
        }
        for (Map.Entry<String, Callable<Boolean>> each : assumptions(ratis).entrySet()) {
            if (!holds(each.getValue())) {
                throw new IOException(
                        "Reknit relies on " + each.getKey() + ", which differs in this version of Apache Ratis"
                                + (untested.isEmpty() ? "" : " " + untested) + ". Use version " + TESTED_VERSION
                                + " of all its artifacts");
            }
        }
        return untested.isEmpty()
                ? List.of()
                : List.of(ClusterCode.CLUSTER_RATIS_UNTESTED.with(untested, TESTED_VERSION));
    }

    /** Returns the version of a Ratis artifact, or null if its jar was repackaged without the Maven metadata. */
    private static @Nullable String version(ClassLoader ratis, String artifact) throws IOException {
        try (InputStream from =
                ratis.getResourceAsStream("META-INF/maven/org.apache.ratis/" + artifact + "/pom.properties")) {
            Properties properties = new Properties();
            if (from != null) {
                properties.load(from);
            }
            return properties.getProperty("version");
        }
    }

    private static boolean holds(Callable<Boolean> assumption) {
        try {
            return assumption.call();
        } catch (Exception | LinkageError missing) {
            return false;
        }
    }

    private static Map<String, Callable<Boolean>> assumptions(ClassLoader ratis) {
        Map<String, Callable<Boolean>> all = new LinkedHashMap<>();
        all.put("the messages that append entries", RatisCheck::appendsAreInterceptable);
        all.put("how the log writer awaits a truncation", () -> awaitsTruncations(ratis));
        all.put("how a follower updates its commit index", () -> {
            var _ = new FollowerCommits(ratis);
            return true;
        });
        all.put("the names of the metadata files", () -> hasMetadataFiles(ratis));
        all.put("the names and headers of the log files", RatisCheck::hasLogFiles);
        return all;
    }

    /**
     * Checks an assumption of {@link AppendReplies} and {@code PeerService}, which would pass on messages of an
     * unexpected class unchanged.
     */
    private static boolean appendsAreInterceptable() {
        var append = RaftServerProtocolServiceGrpc.getAppendEntriesMethod();
        return append.getRequestMarshaller() instanceof PrototypeMarshaller<?> request
                && request.getMessageClass() == AppendEntriesRequestProto.class
                && append.getResponseMarshaller() instanceof PrototypeMarshaller<?> reply
                && reply.getMessageClass() == AppendEntriesReplyProto.class;
    }

    /** Checks the assumptions of {@link Truncations}. */
    private static boolean awaitsTruncations(ClassLoader ratis) throws IOException, ReflectiveOperationException {
        var unusedField = Class.forName(SERVER + "raftlog.segmented.SegmentedRaftLogWorker$TruncateLog", false, ratis)
                .getDeclaredField("stateMachineFuture");
        Truncations truncations = new Truncations();
        var _ = IOUtils.getFromFuture(truncations.queued(1), () -> "truncation");
        truncations.beforeFsync();
        return !truncations.affect(1);
    }

    /** Checks the assumptions of {@link RaftMetadata}. */
    private static boolean hasMetadataFiles(ClassLoader ratis) throws ReflectiveOperationException {
        Class<?> directory = Class.forName(SERVER + "storage.RaftStorageDirectoryImpl", false, ratis);
        return constant(directory, "CURRENT_DIR_NAME").equals(RaftMetadata.FOLDER)
                && constant(directory, "META_FILE_NAME").equals(RaftMetadata.TERM_FILE)
                && (RaftMetadata.TERM_FILE + constant(directory, "CONF_EXTENSION")).equals(RaftMetadata.MEMBERS_FILE);
    }

    private static String constant(Class<?> type, String name) throws ReflectiveOperationException {
        Field field = Stream.concat(ClassFields.declaredBy(type).stream(), Stream.of(type.getFields()))
                .filter(each -> each.getName().equals(name))
                .findFirst()
                .orElseThrow(NoSuchFieldException::new);
        field.setAccessible(true);
        return String.valueOf(field.get(null));
    }

    /** Checks the assumptions of {@link LogFiles}. */
    private static boolean hasLogFiles() throws ReflectiveOperationException {
        ByteBuffer header = SegmentedRaftLogFormat.getHeaderBytebuffer();
        return "log_inprogress_5".matches(constant(LogSegmentStartEnd.class, "OPEN_SEGMENT_PATTERN"))
                && "log_5-9".matches(constant(LogSegmentStartEnd.class, "CLOSED_SEGMENT_PATTERN"))
                && SimpleStateMachineStorage.getSnapshotFileName(1, 5).equals("snapshot.1_5")
                && header.get(SegmentedRaftLogFormat.getHeaderLength() - 1) != 0;
    }
}

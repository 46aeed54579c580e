package dev.reknit.cluster.internal.config;

import dev.reknit.cluster.internal.protocol.Peer;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.Values;
import dev.reknit.runtime.store.FolderStoreProvider;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.ReplicatedStore;
import dev.reknit.runtime.store.StoreSettings;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a cluster store.
 *
 * @param name the name of the store
 * @param members the addresses of the initial voting members, sorted by name
 * @param self this member's name, which is not among {@code members} if it is a listener
 * @param address where the others reach this member
 * @param folder this member's folder
 * @param bind where it listens
 * @param timeout the timeout of a call or read
 * @param electionTimeout the election timeout
 * @param maxReadAge how stale a read may be
 * @param compareEvery the time between comparisons of the states
 * @param snapshotEvery the number of entries between snapshots
 * @param standIns whether temporary instances may execute the calls of passive objects
 * @param loader whose {@code reknit.properties} applies
 * @param tls null for plaintext connections
 * @param files how backups are written
 */
public record ClusterSettings(
        String name,
        Map<String, String> members,
        String self,
        String address,
        Path folder,
        InetSocketAddress bind,
        Duration timeout,
        Duration electionTimeout,
        Duration maxReadAge,
        Duration compareEvery,
        int snapshotEvery,
        boolean standIns,
        @Nullable ClassLoader loader,
        @Nullable Tls tls,
        FolderStoreSettings files) {
    /** The value of the property {@code type}. */
    public static final String TYPE = "cluster";

    private static final String MEMBERS = "members";
    private static final String MEMBER = "member";
    private static final String ROLE = "role";
    private static final String OWN_ADDRESS = "address";
    private static final String BIND = "bind";
    private static final String TIMEOUT = "timeout";
    private static final String ELECTION_TIMEOUT = "electionTimeout";
    private static final String MAX_READ_AGE = "maxReadAge";
    private static final String COMPARE_EVERY = "compareEvery";
    private static final String SNAPSHOT_EVERY = "snapshotEvery";
    private static final String STAND_INS = "standIns";
    private static final String ENCRYPTED_VOLUME = "encryptedVolume";
    public static final Set<String> PROPERTIES = Set.of(
            MEMBERS,
            MEMBER,
            ROLE,
            OWN_ADDRESS,
            BIND,
            TIMEOUT,
            ELECTION_TIMEOUT,
            MAX_READ_AGE,
            COMPARE_EVERY,
            SNAPSHOT_EVERY,
            STAND_INS,
            ENCRYPTED_VOLUME);

    private static final Pattern NAME = Pattern.compile("[^~/\\\\,]+");
    private static final Pattern ADDRESS = Pattern.compile("(?:([\\w.-]+|\\[[\\w:.%]+]):)?(\\d{1,5})");
    private static final String LOOPBACK = "127.0.0.1";
    private static final int MAX_PORT = 65_535;

    private enum Role {
        VOTER,
        LISTENER
    }

    public static ClusterSettings of(StoreSettings settings) {
        Map<String, String> members = members(settings);
        String self = settings.text(MEMBER, "");
        String address = settings.choice(ROLE, Role.VOTER) == Role.VOTER
                ? voterAddress(settings, members, self)
                : listenerAddress(settings, members, self);
        InetSocketAddress bind = bind(settings, address);
        FolderStoreSettings files = FolderStoreSettings.of(settings);
        if (!settings.flag(ENCRYPTED_VOLUME, false) && files.keys() != null) {
            throw settings.refused(
                    "encryption",
                    "a cluster encrypts its backups, but not its Raft log and snapshots. Keep this property, put the"
                            + " folder on an encrypted volume, and set reknit.store." + settings.name() + "."
                            + ENCRYPTED_VOLUME + " = on");
        }
        return new ClusterSettings(
                settings.name(),
                members,
                self,
                address,
                folder(settings, self),
                bind,
                duration(settings, TIMEOUT, "10s", "1s", "5m"),
                duration(settings, ELECTION_TIMEOUT, "1s", "200ms", "1m"),
                duration(settings, MAX_READ_AGE, "0s", "0s", "24h"),
                duration(settings, COMPARE_EVERY, "1m", "1s", "24h"),
                settings.number(SNAPSHOT_EVERY, 10, Integer.MAX_VALUE, 10_000),
                settings.flag(STAND_INS, true),
                settings.loader(),
                Tls.of(settings, bind),
                files);
    }

    /** Whether the store is a plain folder, because it has no other members. */
    public static boolean isStandalone(StoreSettings settings) {
        return members(settings).size() < 2 && settings.choice(ROLE, Role.VOTER) == Role.VOTER;
    }

    /** Rejects a {@linkplain #isStandalone standalone} store whose settings show that it has other members. */
    public static void checkIsMeantToRunAlone(StoreSettings settings) {
        String self = settings.text(MEMBER, "");
        // A list ends with a comma if its line lacks the backslash that would continue it.
        if (settings.text(MEMBERS, "").endsWith(",")
                || (!self.isEmpty() && !members(settings).containsKey(self))) {
            throw new IllegalArgumentException("Store " + settings.name()
                    + " has the settings of a cluster member, but would acknowledge calls alone. Set reknit.store."
                    + settings.name() + "." + MEMBERS
                    + " to a list of all members, including this one, or set the type to folder to run alone");
        }
    }

    private static String voterAddress(StoreSettings settings, Map<String, String> members, String self) {
        String address = members.get(self);
        if (address == null) {
            throw settings.refused(
                    MEMBER,
                    "reknit.store." + settings.name() + ".member must name this member; allowed: "
                            + String.join(", ", members.keySet()) + ", or another name with role = listener");
        } else if (!settings.text(OWN_ADDRESS, "").isEmpty()) {
            throw settings.refused(OWN_ADDRESS, "a voting member takes its address from members. Remove this property");
        }
        return address;
    }

    private static String listenerAddress(StoreSettings settings, Map<String, String> members, String self) {
        String prefix = "reknit.store." + settings.name() + ".";
        String address = address(settings.text(OWN_ADDRESS, ""));
        if (members.isEmpty()) {
            throw settings.refused(ROLE, "a listener needs the voting members in " + prefix + MEMBERS);
        } else if (members.containsKey(self) || !NAME.matcher(self).matches()) {
            throw settings.refused(
                    MEMBER,
                    "a listener needs its own name in " + prefix + MEMBER
                            + "; allowed: a name that is not in members, without ~, comma or slash");
        } else if (address == null || members.containsValue(address)) {
            throw settings.refused(
                    OWN_ADDRESS,
                    "a listener needs its own address in " + prefix + OWN_ADDRESS
                            + "; allowed: HOST:PORT that the voting members can reach");
        }
        return address;
    }

    /**
     * Returns the folder of a member. A member that was first started in the folder of the default store keeps using
     * that folder.
     */
    private static Path folder(StoreSettings settings, String self) {
        String own = ReplicatedStore.FOLDER + self;
        Path common = settings.path("folder", "reknit-store").resolve(own);
        return Files.exists(common.resolve(ReplicatedStore.id(settings.name()).toString()))
                ? common
                : FolderStoreProvider.folder(settings).resolve(own);
    }

    private static Duration duration(StoreSettings settings, String property, String fallback, String min, String max) {
        Function<String, Duration> parse = text -> Values.duration(new Setting(property, text, ""));
        Duration value = settings.duration(property, parse.apply(fallback));
        if (value.compareTo(parse.apply(min)) < 0 || value.compareTo(parse.apply(max)) > 0) {
            throw settings.refused(property, "allowed: " + min + " to " + max);
        }
        return value;
    }

    private static InetSocketAddress bind(StoreSettings settings, String own) {
        String text = settings.text(BIND, own);
        String whole = Objects.requireNonNullElse(address(text), text + own.substring(own.lastIndexOf(':')));
        int colon = whole.lastIndexOf(':');
        return new InetSocketAddress(whole.substring(0, colon), Integer.parseInt(whole.substring(colon + 1)));
    }

    /** Parses a list such as {@code a = 10.0.0.1:7000, b = 10.0.0.2:7000}. Fewer than two members mean no cluster. */
    static Map<String, String> members(StoreSettings settings) {
        Map<String, String> members = new TreeMap<>();
        try {
            Stream.of(settings.text(MEMBERS, "").split(",", -1))
                    .filter(each -> !each.isBlank())
                    .map(ClusterSettings::member)
                    .forEach(each -> {
                        if (members.containsValue(each.address()) || members.put(each.name(), each.address()) != null) {
                            throw new IllegalArgumentException("two members have the name or the address of " + each);
                        }
                    });
        } catch (IllegalArgumentException wrong) {
            throw settings.refused(MEMBERS, String.valueOf(wrong.getMessage()));
        }
        return members;
    }

    /** Reads {@code NAME=HOST:PORT}, or throws an {@link IllegalArgumentException}. */
    public static Peer member(String text) {
        int end = text.indexOf('=');
        String name = text.substring(0, Math.max(0, end)).strip();
        String address = address(text.substring(end + 1).strip());
        if (address == null || !NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "\"" + text.strip()
                            + "\" is not a valid member; allowed: NAME=HOST:PORT, or NAME=PORT on this machine, with no ~ or slash in the name");
        }
        return new Peer(name, address);
    }

    private static @Nullable String address(String text) {
        Matcher parts = ADDRESS.matcher(text);
        int port = parts.matches() ? Integer.parseInt(parts.group(2)) : 0;
        return port < 1 || port > MAX_PORT ? null : Objects.requireNonNullElse(parts.group(1), LOOPBACK) + ":" + port;
    }

    public boolean isListener() {
        return !members.containsKey(self);
    }

    /** Returns the folder that the store used before it was replicated. */
    public Path folderBefore() {
        return Objects.requireNonNull(folder.toAbsolutePath().getParent());
    }

    /** Returns a configured member as a peer that matches any folder id. */
    public Peer peer(String member) {
        return new Peer(member, Objects.requireNonNull(members.get(member)));
    }

    /** Returns the time after which a member that has not answered may be gone. */
    public Duration answerTimeout() {
        return electionTimeout.plusSeconds(1);
    }

    /** Returns the id of the Raft group, which is derived from the name of the store. */
    public UUID group() {
        return ReplicatedStore.id(name);
    }

    /** Returns the folder in which Ratis keeps the files of the group. */
    public Path logFolder() {
        return folder().resolve(group().toString());
    }
}

package dev.reknit.runtime.shipping;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Durability;
import dev.reknit.runtime.backup.Backup;
import dev.reknit.runtime.backup.BackupOptions;
import dev.reknit.runtime.backup.BackupRepository;
import dev.reknit.runtime.backup.Retention;
import dev.reknit.runtime.store.FolderStore;
import dev.reknit.runtime.store.FolderStoreSettings;
import dev.reknit.runtime.store.LogSettings;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.sites.DamageContract;
import dev.reknit.sites.RepositoryContract;
import dev.reknit.sites.ShippingContract;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.gaul.s3proxy.AuthenticationType;
import org.gaul.s3proxy.S3Proxy;
import org.jclouds.ContextBuilder;
import org.jclouds.blobstore.BlobStoreContext;
import org.jclouds.blobstore.TransientApiMetadata;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;

/** Runs the contract tests of sites against an S3 server in this process, and tests credentials and traffic. */
class S3SiteTest extends SiteContract {
    @TempDir
    static Path above;

    private static BlobStoreContext memory;
    private static S3Proxy server;
    private static int prefixes;

    @BeforeAll
    static void start() throws Exception {
        memory = ContextBuilder.newBuilder(new TransientApiMetadata())
                .credentials("shop", "right")
                .build(BlobStoreContext.class);
        memory.getBlobStore().createContainerInLocation(null, "sites");
        server = S3Proxy.builder()
                .blobStore(memory.getBlobStore())
                .endpoint(URI.create("http://127.0.0.1:0"))
                .awsAuthentication(AuthenticationType.AWS_V4, "shop", "right")
                .build();
        server.start();
        for (String each : List.of("right", "wrong")) {
            Files.writeString(
                    above.resolve(each), "[default]\naws_access_key_id = shop\naws_secret_access_key = " + each + "\n");
        }
    }

    @AfterAll
    static void stop() throws Exception {
        server.stop();
        memory.close();
    }

    private static String address(String bucket, String secret) {
        return "s3://" + bucket + "/shop/" + ++prefixes + "?endpoint=http://127.0.0.1:" + server.getPort()
                + "&region=us-east-1&credentials=" + above.resolve(secret);
    }

    @Override
    String address() {
        return address("sites", "right");
    }

    @Override
    int sample() {
        return 37;
    }

    @Nested
    class AsRepository extends RepositoryContract {
        @Override
        protected String address() {
            return S3SiteTest.this.address();
        }
    }

    @Nested
    class AsOnlyCopy extends ShippingContract {
        @Override
        protected String address() {
            return S3SiteTest.this.address();
        }
    }

    @Nested
    @EnabledIfSystemProperty(named = "reknit.slow", matches = "true", disabledReason = "runs on folders by default")
    class WithDamage extends DamageContract {
        @Override
        protected String address() {
            return S3SiteTest.this.address();
        }
    }

    @Test
    void wrongSecretOrBucket_isNotMistakenForAnEmptySite() {
        try (Site forbidden = Site.at(address("sites", "wrong"), null);
                Site missing = Site.at(address("none", "right"), null)) {
            assertThatThrownBy(() -> forbidden.read("term-1"))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("give credentials");
            assertThatThrownBy(missing::list).isInstanceOf(IOException.class).hasMessageContaining("bucket");
        }
    }

    public static final class StubProvider implements AwsCredentialsProvider {
        @Override
        public AwsCredentials resolveCredentials() {
            return AwsBasicCredentials.create("shop", "right");
        }
    }

    @Test
    void credentialsProvider_isUsedWhenNamed() throws IOException {
        String address = address().replaceFirst("&credentials=.*", "&credentialsProvider=");
        try (Site provided = Site.at(address + StubProvider.class.getName(), null)) {
            assertThat(provided.create("one", new byte[1])).isTrue();
        }
        assertThatThrownBy(() -> Site.at(address + "hush", null))
                .hasMessageContaining("allowed: default")
                .hasMessageNotContaining("hush");
    }

    @Test
    void backupAfterOneCall_transfersLittleInBothDirections(@TempDir Path folder) throws IOException {
        String address = address();
        Random random = new Random(1);
        try (FolderStore store = FolderStore.open(
                folder, FolderStoreSettings.DEFAULTS.withLog(LogSettings.DEFAULTS.withSegmentBytes(4 << 20)))) {
            byte[] data = new byte[1 << 20];
            for (int i = 0; i < 8; i++) {
                random.nextBytes(data);
                long position = store.append(100, buffer -> buffer.put(data), Durability.SYNC);
                random.nextBytes(data);
                store.writeSnapshot(position, output -> output.add(100, buffer -> buffer.put(data)));
            }
            Traffic first = backUp(store, address);
            store.append(100, buffer -> buffer.putInt(1), Durability.SYNC);

            Traffic second = backUp(store, address);

            assertThat(first.down.get()).as("new chunks are read back").isGreaterThan(16 << 20);
            assertThat(second.up.get()).isLessThan(2 << 20);
            assertThat(second.down.get()).isBetween(second.up.get() / 2, 5L << 20);
        }
    }

    private record Traffic(AtomicLong up, AtomicLong down) {}

    private static Traffic backUp(FolderStore store, String address) throws IOException {
        Traffic traffic = new Traffic(new AtomicLong(), new AtomicLong());
        Site site = Site.at(address, null);
        Site counting = (Site) Proxy.newProxyInstance(
                Site.class.getClassLoader(), new Class<?>[] {Site.class}, (proxy, method, arguments) -> {
                    Object result = method.invoke(site, arguments);
                    if (result instanceof byte[] bytes) {
                        traffic.down.addAndGet(bytes.length);
                    } else if (arguments != null && arguments[arguments.length - 1] instanceof byte[] bytes) {
                        traffic.up.addAndGet(bytes.length);
                    }
                    return result;
                });
        SiteLock lock = SiteLock.take(counting, Duration.ZERO, SystemTime.INSTANCE);
        try (BackupRepository backups = BackupRepository.open(new SiteFolder(counting, lock), null)) {
            Backup backup = backups.backUpStore(store.files(), BackupOptions.DEFAULTS);
            assertThat(backup.missed()).isEmpty();
            backups.keep(Retention.of("1 latest"), backup.source());
        }
        return traffic;
    }
}

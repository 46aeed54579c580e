package dev.reknit.sites;

import static dev.reknit.sites.Terminal.reknit;
import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.shipping.Site;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.gaul.s3proxy.AuthenticationType;
import org.gaul.s3proxy.S3Proxy;
import org.jclouds.ContextBuilder;
import org.jclouds.blobstore.BlobStoreContext;
import org.jclouds.blobstore.TransientApiMetadata;
import org.jclouds.blobstore.domain.Blob;
import org.jclouds.blobstore.options.PutOptions;
import org.jclouds.blobstore.util.ForwardingBlobStore;
import org.jclouds.http.HttpResponse;
import org.jclouds.http.HttpResponseException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A bucket that rejects uploads without {@code Content-MD5}, as Amazon S3 does under a default retention. The server
 * also verifies the digest.
 */
@Tag("integration")
@Timeout(120)
class ObjectLockTest {
    @TempDir
    Path folder;

    private BlobStoreContext memory;
    private S3Proxy server;
    private String address;

    @BeforeEach
    void start() throws Exception {
        memory = ContextBuilder.newBuilder(new TransientApiMetadata())
                .credentials("shop", "right")
                .build(BlobStoreContext.class);
        memory.getBlobStore().createContainerInLocation(null, "locked");
        server = S3Proxy.builder()
                .blobStore(new ForwardingBlobStore(memory.getBlobStore()) {
                    @Override
                    public String putBlob(String bucket, Blob blob, PutOptions options) {
                        if (blob.getMetadata().getContentMetadata().getContentMD5AsHashCode() == null) {
                            HttpResponse rejected =
                                    HttpResponse.builder().statusCode(400).build();
                            throw new HttpResponseException("Content-MD5 is required", null, rejected);
                        }
                        return super.putBlob(bucket, blob, options);
                    }
                })
                .endpoint(URI.create("http://127.0.0.1:0"))
                .awsAuthentication(AuthenticationType.AWS_V4, "shop", "right")
                .build();
        server.start();
        Path credentials =
                Files.writeString(folder.resolve("credentials"), "AWS_ACCESS_KEY_ID=shop\nAWS_SECRET_ACCESS_KEY=right");
        address = "s3://locked/shop?endpoint=http://127.0.0.1:" + server.getPort() + "&region=us-east-1&credentials="
                + credentials;
    }

    @AfterEach
    void stop() throws Exception {
        server.stop();
        memory.close();
    }

    @Test
    void bothKindsOfUpload_areAccepted() throws IOException {
        try (Site site = Site.at(address, null)) {
            assertThat(site.create("one", new byte[0])).isTrue();
            site.replace("one", new byte[] {1, 2});

            assertThat(site.read("one")).containsExactly(1, 2);
        }
    }

    @Test
    void backup_isRestored() throws IOException {
        Path data = Files.createDirectory(folder.resolve("data"));
        Files.writeString(data.resolve("orders"), "tea");

        reknit(0, "backup", data, "--to", address);
        reknit(0, "restore", address, "--to", folder.resolve("restored"));

        assertThat(folder.resolve("restored/orders")).hasContent("tea");
    }
}

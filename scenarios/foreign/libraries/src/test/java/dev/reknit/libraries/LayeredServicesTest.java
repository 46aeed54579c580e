package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Services that get their collaborators through interfaces and generated constructors. */
@Tag("integration")
class LayeredServicesTest {
    @TempDir
    Path folder;

    @Test
    void requestBehindAnInterfaceOfTheModule_needsADeclaration() throws Exception {
        Project project = new Project(Way.BUILD, folder).module("""
            package com.acme;
            public class Issues {
                interface Transport { void send(String method) throws Exception; }
                interface Mailer { void send() throws Exception; }
                interface Titles { String find(); }
                static abstract class Base implements Transport {}
                static class OverHttp extends Base {
                    public void send(String method) throws Exception { java.net.http.HttpClient.newHttpClient().send(null, null); }
                }
                static class DeclaredMailer implements Mailer {
                    @Idempotent(false) public void send() throws Exception { new OverHttp().send("POST"); }
                }
                static class InMemory implements Titles { public String find() { return ""; } }

                @dev.reknit.preset.Resilient void comment(Transport transport) throws Exception { transport.send("POST"); }
                @dev.reknit.preset.Resilient void mail(Mailer mailer) throws Exception { mailer.send(); }
                @dev.reknit.preset.Resilient String title(Titles titles) { return titles.find(); }
            }
            """);

        assertThat(project.problems()).singleElement().asString().contains("comment", "add @Idempotent");
    }

    /** Spring calls a constructor without an injection annotation only if it is the only one. */
    @Test
    void componentWithAnAnnotatedConstructor_getsNoOther() throws Exception {
        Project project = new Project(Way.BUILD, folder).module("""
            package com.acme;
            @org.springframework.stereotype.Service
            public class Publishing {
                @interface Generated {}
                @Checkpointed static class Drafts { private int count; }
                private final StringBuilder articles;
                @Generated Publishing(StringBuilder articles) { this.articles = articles; }
                public static void main(String[] arguments) {
                    System.out.println(Publishing.class.getDeclaredConstructors().length);
                }
            }
            """);

        assertThat(project.run("com.acme.Publishing")).containsExactly("1");
    }
}

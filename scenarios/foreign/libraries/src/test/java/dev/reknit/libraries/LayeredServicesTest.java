package dev.reknit.libraries;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.libraries.Program.Way;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Services that get their collaborators through generated constructors. */
@Tag("integration")
class LayeredServicesTest {
    @TempDir
    Path folder;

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

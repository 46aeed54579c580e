package dev.reknit.house;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Text becomes a path or URL only through {@code Locations}, unless no user has typed it. */
class LocationParsingTest {
    private static final Pattern CONVERSION = Pattern.compile(
            "\\b(?:(?:Path\\.of|Paths\\.get|URI\\.create|new (?:java\\.\\w+\\.)?(?:URI|URL|RandomAccessFile"
                    + "|File(?:InputStream|OutputStream|Reader|Writer)?)|getPath)\\(\\s*+(?![\")])[\\w.]*"
                    + "|Path::of|Paths::get|URI::create|(?:File|URI|URL)::new)");

    /** Each conversion outside the parser, by class and first argument. */
    private static final String EXEMPT = """
            # Constants and defaults.
            DefaultLocation Path.of System.getProperty
            Inputs Path.of ClassPathFiles.NAME
            ReportCommand Path.of RuleFile.NAME
            RuleFiles new File RuleFile.NAME
            SourceProbe Path.of FILE
            StoreChecks Path.of FolderStoreProvider.defaultFolder
            StoreSettings Path.of otherwise
            # A file of arguments, which picocli opens in the same way.
            Reknit new File each.substring
            # Supplied by the JVM or by Maven.
            AbstractWeaveMojo Path.of each
            AbstractWeaveMojo Path.of project.getBuild
            AttachCommand Path.of Startup.class
            ClassScan new File each
            ClassScan new File location.toURI
            LoadedLibraries Path.of new
            MissingWeaving Path.of URI.create
            ClassPathEntry new File directory
            ClassPathEntry new File new
            PrepareMojo Path.of project.getBuild
            ReknitAgent new File source.getLocation
            ApplicationClasses Path.of jar.getJarFileURL
            RenamedClasses Path.of URI.create
            ReportMojo Path.of each
            SelfAttach Path.of System.getProperty
            SharedFiles Path.of e.getFile
            # Derived from a location that is already parsed.
            BackupRepository Path.of folder.toString
            FolderStoreProvider new File new
            RatisStateMachine new FileInputStream file
            Predecessor Path.of location
            S3Site URI.create endpoint
            SiteAddress new URI text
            # Stored data, and names inside a backup or database.
            FailureReader new URL text
            FileNames Path.of URI.create
            FileNames Path.of text
            JdbcFolderView new File row
            OtherValues new URL text
            PlatformValues Path::of
            Values File::new
            Values URI::create
            """;

    @Test
    void productCode_doesNotBypassTheParser() {
        List<String> found = House.sources(".java").stream()
                .filter(each -> each.path().contains("/src/main/"))
                .filter(each -> !each.path().matches("(api|samples|scenarios|benchmarks)/.*|.*/src/it/.*"))
                .filter(each -> !each.path().contains("/runtime/internal/Location"))
                .flatMap(LocationParsingTest::conversions)
                .filter(each -> !each.endsWith(".toFile"))
                .toList();

        assertThat(found)
                .as("parse what a user supplies with Locations; exempt other text here, under its reason")
                .hasSameElementsAs(
                        EXEMPT.lines().filter(each -> !each.startsWith("#")).toList());
    }

    private static Stream<String> conversions(House.Source source) {
        return CONVERSION
                .matcher(source.text())
                .results()
                .map(each -> source.name().replace(".java", " ") + each.group().replaceFirst("\\(\\s*", " "));
    }
}

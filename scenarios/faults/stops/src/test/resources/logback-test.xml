<configuration>
    <!-- Most calls of these tests fail on purpose. -->
    <root level="OFF"/>
</configuration>

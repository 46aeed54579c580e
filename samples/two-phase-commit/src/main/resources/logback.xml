<configuration>
    <!-- Exceptions go without their packages: a line is long enough. -->
    <property name="message" value="%replace(%msg){'\b(?:[a-z]\w*\.)+(?=[A-Z]\w*(?:Exception|Error)\b)', ''}"/>

    <!-- On standard error, so that standard output is the report alone. -->
    <appender name="LOG" class="ch.qos.logback.core.ConsoleAppender">
        <target>System.err</target>
        <encoder>
            <pattern>%d{HH:mm:ss.SSS} %-5level %-17logger ${message}%n</pattern>
        </encoder>
    </appender>

    <logger name="dev.reknit" level="WARN"/>

    <root level="ERROR">
        <appender-ref ref="LOG"/>
    </root>
</configuration>

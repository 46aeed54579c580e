<?xml version="1.0" encoding="UTF-8"?>
<component-set>
    <components>
        <component>
            <role>org.apache.maven.AbstractMavenLifecycleParticipant</role>
            <role-hint>reknit</role-hint>
            <implementation>dev.reknit.maven.DefaultExecutions</implementation>
        </component>
    </components>
</component-set>

package dev.reknit.runtime.event;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A value that comes from a caller, such as a key, cannot control the terminal that shows the log. */
class ControlCharactersTest {
    @Test
    void controlCharacters_areEscaped() {
        StringBuilder line = new StringBuilder();

        LogFormat.append(line, "key", "\u001b[2Ja\u009b\u001b\b");

        assertThat(line).hasToString(" key=\\u001b[2Ja\\u009b\\u001b\\u0008");
    }

    @Test
    void lineBreaksBecomeSpaces_andOtherTextStays() {
        assertThat(LogFormat.oneLine("a\r\nb\t\u00e9\\")).isEqualTo("a  b\t\u00e9\\");
    }

    @Test
    void noticeWithAnEscapedValue_isReadBackFromItsText() {
        Notice notice = RuntimeCode.AGENT_OPTION_INVALID.with("\u001b[2J");

        assertThat(notice.text()).doesNotContain("\u001b");
        assertThat(Notice.codeIn(notice.text(), RuntimeCode.values(), RuntimeCode.APPLICATION_NOTICE))
                .isEqualTo(RuntimeCode.AGENT_OPTION_INVALID);
    }
}

@echo off
rem Starts Reknit's command line. JAVA_HOME selects the Java installation, JAVA_OPTS adds options of the JVM.
setlocal EnableExtensions DisableDelayedExpansion

set "REKNIT_LIB=%~dp0..\lib"
if not exist "%REKNIT_LIB%\reknit.jar" goto noJar

set "REKNIT_JAVA=java.exe"
if not defined JAVA_HOME goto check
set "REKNIT_JAVA=%JAVA_HOME:"=%\bin\java.exe"

:check
rem The answer looks like: openjdk full version "25.0.3+9"
"%REKNIT_JAVA%" -fullversion >nul 2>&1
if errorlevel 1 goto noJava
"%REKNIT_JAVA%" -fullversion 2>&1 | findstr /r /c:"version .2[5-9]" /c:"version .[3-9][0-9]" >nul
if errorlevel 1 goto noJava

"%REKNIT_JAVA%" --enable-native-access=ALL-UNNAMED %JAVA_OPTS% -cp "%REKNIT_LIB%\*" dev.reknit.cli.Reknit %*
exit /b %ERRORLEVEL%

:noJar
>&2 echo reknit: "%REKNIT_LIB%\reknit.jar" is missing. Add the folder bin to the PATH instead of copying this file.
exit /b 3

:noJava
>&2 echo reknit: "%REKNIT_JAVA%" is missing or too old. Install Java 25 or newer, and set JAVA_HOME to its folder.
exit /b 3

<#
.SYNOPSIS
Installs the converge-ledger executable on Windows, after checking its SHA-256 sum. Needs no administrator.

.PARAMETER Version
The version to install. Default: the version of this script; with -From, the one in SHA256SUMS.

.PARAMETER To
The folder to install to. Default: %LOCALAPPDATA%\Programs\converge-ledger.

.PARAMETER From
The URL or folder that holds a release's archives and SHA256SUMS. Default: this script's folder, or its download address.

.PARAMETER Target
windows-x64 or windows-arm64. Default: this machine's.
#>
[CmdletBinding()]
param([string] $Version, [string] $To, [string] $From, [string] $Target)

# One block, so that a download that is cut off does nothing, and `iex` leaves no functions or preferences in the session.
# Written for Windows PowerShell 5.1 as well as PowerShell 7.
& {
  $ErrorActionPreference = 'Stop'
  # The progress bar slows downloads in Windows PowerShell.
  $ProgressPreference = 'SilentlyContinue'

  # `npm run release` fills these in. The address stays empty while package.json names no repository.
  $defaultVersion = '@VERSION@'
  $releases = '@RELEASES@'
  if ($defaultVersion.StartsWith('@')) { $releases = '' }

  function Get-Target {
    # The machine's value, because an emulated process sees its own architecture.
    $cpu = [Environment]::GetEnvironmentVariable('PROCESSOR_ARCHITECTURE', 'Machine')
    if ($cpu -eq 'AMD64') { return 'windows-x64' }
    if ($cpu -eq 'ARM64') { return 'windows-arm64' }
    if (-not $cpu) { throw 'this script is for Windows; on Linux and macOS, run install.sh' }
    throw "there is no executable for Windows on $cpu; this script installs: windows-x64 windows-arm64"
  }

  # .NET resolves relative paths against the folder of the process, not against PowerShell's location.
  function Get-FullPath([string] $Path) {
    $ExecutionContext.SessionState.Path.GetUnresolvedProviderPathFromPSPath($Path)
  }

  # Copies one file of the release into $work, and returns the path of the copy.
  function Copy-ReleaseFile([string] $Name) {
    $copy = [IO.Path]::Combine($work, $Name)
    if ($From -match '^https?://') {
      $url = "$($From.TrimEnd('/'))/$Name"
      # Windows PowerShell may have TLS 1.2 switched off. Zero means that the system chooses.
      if ([int][Net.ServicePointManager]::SecurityProtocol -ne 0) {
        [Net.ServicePointManager]::SecurityProtocol = [Net.ServicePointManager]::SecurityProtocol -bor [Net.SecurityProtocolType]::Tls12
      }
      # Windows PowerShell reads brackets in -OutFile as wildcards, so the bytes are written here.
      try { $response = Invoke-WebRequest -UseBasicParsing -Uri $url }
      catch { throw "cannot download $url; check the version and the address: $($_.Exception.Message)" }
      [IO.File]::WriteAllBytes($copy, $response.RawContentStream.ToArray())
    } elseif ($From -match '://') {
      throw "-From must be an http or https URL, or a folder, not $From"
    } else {
      $file = [IO.Path]::Combine((Get-FullPath $From), $Name)
      if (-not [IO.File]::Exists($file)) { throw "$file does not exist; -From must name the folder of a release" }
      [IO.File]::Copy($file, $copy)
    }
    $copy
  }

  # Returns the sums by file name.
  function Read-Checksum {
    $sums = @{}
    foreach ($line in [IO.File]::ReadAllLines((Copy-ReleaseFile 'SHA256SUMS'))) {
      if ($line -match '^([0-9a-f]{64}) [ *](.+)$') { $sums[$Matches[2]] = $Matches[1] }
    }
    $sums
  }

  function Find-Version([hashtable] $Sums) {
    $found = @(foreach ($file in $Sums.Keys) { if ($file -match "^converge-ledger-($versionPattern)-$Target\.zip$") { $Matches[1] } })
    if ($found.Count -eq 0) { throw "SHA256SUMS of $From lists no archive for $Target" }
    if ($found.Count -gt 1) { throw "$From has several versions ($(($found | Sort-Object) -join ' ')); choose one with -Version" }
    $found[0]
  }

  function Get-Archive([string] $Name, [hashtable] $Sums) {
    if (-not $Sums.ContainsKey($Name)) { throw "SHA256SUMS of $From has no sum for $Name" }
    Write-Host "Fetching $Name from $From"
    $archive = Copy-ReleaseFile $Name
    $actual = (Get-FileHash -LiteralPath $archive -Algorithm SHA256).Hash.ToLowerInvariant()
    if ($actual -ne $Sums[$Name]) {
      throw "the SHA-256 sum of $Name is wrong: the file is damaged or was changed (expected $($Sums[$Name]), got $actual)"
    }
    $archive
  }

  function Expand-Executable([string] $Archive, [string] $Member, [string] $Destination) {
    Add-Type -AssemblyName System.IO.Compression.FileSystem
    $zip = [IO.Compression.ZipFile]::OpenRead($Archive)
    try {
      $entry = $zip.GetEntry($Member)
      if (-not $entry) { throw "the archive has no $Member" }
      [IO.Compression.ZipFileExtensions]::ExtractToFile($entry, $Destination)
    } finally { $zip.Dispose() }
  }

  # Returns the executable's own description of its version.
  function Test-Start([string] $Executable) {
    $problem = "the executable for $Target does not start on this machine"
    $start = New-Object Diagnostics.ProcessStartInfo $Executable, 'version'
    $start.UseShellExecute = $false
    $start.RedirectStandardOutput = $true
    try { $process = [Diagnostics.Process]::Start($start) }
    catch { throw "${problem}: $($_.Exception.GetBaseException().Message)" }
    $output = $process.StandardOutput.ReadToEnd()
    $process.WaitForExit()
    $status = '0x{0:X8}' -f $process.ExitCode
    $process.Dispose()
    switch ($status) {
      '0x00000000' { return $output.Trim() }
      '0xC0000135' { throw "${problem}: a DLL is missing; this version of Windows may be too old" }
      '0xC0000139' { throw "${problem}: a DLL lacks a function; this version of Windows may be too old" }
      '0xC000001D' { throw "${problem}: it uses instructions that this processor lacks" }
      default { throw "${problem}: exit status $status" }
    }
  }

  # Windows lets a running executable be renamed, but not overwritten or deleted. A later run deletes the renamed file.
  function Move-IntoPlace([string] $Staged, [string] $Destination) {
    $previous = "$Destination.$([Guid]::NewGuid().ToString('N')).old"
    if ([IO.File]::Exists($Destination)) { [IO.File]::Move($Destination, $previous) }
    try { [IO.File]::Move($Staged, $Destination) }
    catch {
      if ([IO.File]::Exists($previous)) { [IO.File]::Move($previous, $Destination) }
      throw "cannot replace ${Destination}: $($_.Exception.GetBaseException().Message)"
    }
    foreach ($old in [IO.Directory]::GetFiles($To, 'converge-ledger.exe.*.old')) {
      Remove-Item -LiteralPath $old -Force -ErrorAction SilentlyContinue
    }
  }

  function Write-NextStep([string] $Destination) {
    $folders = $env:PATH.Split([IO.Path]::PathSeparator) | ForEach-Object { $_.TrimEnd('\', '/') }
    if ($folders -notcontains $To.TrimEnd('\', '/')) {
      $quoted = [Management.Automation.Language.CodeGeneration]::EscapeSingleQuotedStringContent($To)
      Write-Host 'That folder is not on your PATH. Run this line, then open a new terminal:'
      Write-Host "  [Environment]::SetEnvironmentVariable('Path', '$quoted;' + [Environment]::GetEnvironmentVariable('Path', 'User'), 'User')`n"
    } else {
      $first = Get-Command converge-ledger -ErrorAction SilentlyContinue | Select-Object -First 1
      if ($first -and $first.Source -ne $Destination) { Write-Host "Another converge-ledger comes first on your PATH: $($first.Source)`n" }
    }
    Write-Host 'Start a server with: converge-ledger serve'
    Write-Host 'A running server keeps its old version until you restart it.'
  }

  $versionPattern = '\d+\.\d+\.\d+[0-9A-Za-z.+-]*'
  if ($Version -and $Version -notmatch "^v?$versionPattern$") { throw "the version must look like 1.2.3, not $Version" }
  $Version = $Version -replace '^v'
  if (-not $Target) { $Target = Get-Target }
  if ('windows-x64', 'windows-arm64' -cnotcontains $Target) { throw "-Target must be windows-x64 or windows-arm64, not $Target" }

  # An archive beside the script wins over a download.
  if (-not $From) {
    if (-not $Version) { $Version = $defaultVersion }
    if ($PSScriptRoot -and [IO.File]::Exists([IO.Path]::Combine($PSScriptRoot, "converge-ledger-$Version-$Target.zip"))) {
      $From = $PSScriptRoot
    } elseif ($releases) {
      $From = "$releases/v$Version"
    } else {
      throw "no archive for $Target is beside this script, and it knows no download address; pass -From with the URL or folder of a release"
    }
  }

  if (-not $To) { $To = [IO.Path]::Combine([Environment]::GetFolderPath('LocalApplicationData'), 'Programs', 'converge-ledger') }
  $To = Get-FullPath $To
  $destination = [IO.Path]::Combine($To, 'converge-ledger.exe')
  # Inside the destination's folder, so that the last step is a rename, and a missing permission is reported before the download.
  $work = [IO.Path]::Combine($To, ".converge-ledger.$([Guid]::NewGuid().ToString('N'))")
  try { $null = [IO.Directory]::CreateDirectory($work) }
  catch { throw "cannot write to $To; pass -To with a folder that you may write to" }

  try {
    $sums = Read-Checksum
    if (-not $Version) { $Version = Find-Version $sums }
    $name = "converge-ledger-$Version-$Target"
    $staged = [IO.Path]::Combine($work, 'converge-ledger.exe')
    Expand-Executable (Get-Archive "$name.zip" $sums) "$name/converge-ledger.exe" $staged
    $installed = Test-Start $staged
    Move-IntoPlace $staged $destination
  } finally { Remove-Item -LiteralPath $work -Recurse -Force -ErrorAction SilentlyContinue }

  Write-Host "Installed $installed as $destination`n"
  Write-NextStep $destination
}
